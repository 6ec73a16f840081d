/** Translates one line of a recording (a parsed log) to an event of the message checker. */
import type { HistoryEvent, NodeEvent } from '../../checker/index.ts';
import { emptyId } from './line.ts';
import type { Recording } from './recording.ts';

/** The `seq` of events that the log implies, and that happened before its first line. */
export const beforeLog = -1;

export function eventAt(recording: Recording, seq: number): HistoryEvent {
  const type = recording.kindOf(seq);
  const node = recording.nodeOf(seq);
  // Only some kinds of line have a room or a message.
  const room = () => recording.rooms.textOf(recording.roomOf(seq));
  const message = () => recording.messages.textOf(recording.messageOf(seq));
  const content = recording.bodyOf(seq);
  const atUs = recording.files.length === 1 ? recording.timeUsOf(seq) : undefined;
  switch (type) {
    case 'broadcast':
      return { type: 'sent', node, room: room(), message: message(), content, ...recording.marksOf(seq), seq, atUs };
    case 'applied':
      return { type, node, room: room(), message: message(), content, seq, atUs };
    case 'delivered':
      return {
        type,
        node,
        room: room(),
        message: message(),
        content,
        position: recording.positionOf(seq),
        seq,
        atUs,
      };
    case 'acknowledged':
    case 'rejected':
    case 'unknown':
      return { type: 'outcome', message: message(), outcome: type, seq, atUs };
    case 'refused':
      return { type, message: message(), seq, atUs };
    case 'restarted': // `durable`: the client still knows which messages it has delivered.
      return { type, node, isDurable: recording.detailsOf<typeof type>(seq).durable, seq, atUs };
    case 'declared-lost':
      return { type, messages: recording.detailsOf<typeof type>(seq).messages.map(String), seq, atUs };
    case 'exempt': // The node need not get the message.
    case 'stored': // The node's disk has the message at the end.
      return { type, node, message: message(), seq, atUs };
    case 'edit': {
      const { change, body } = recording.detailsOf<'edit'>(seq);
      return { type, node, message: message(), change: String(change), content: body, seq, atUs };
    }
    case 'delete':
      return { type, node, message: message(), change: String(recording.detailsOf<'delete'>(seq).change), seq, atUs };
    case 'removing':
      return { type, node, room: room(), change: String(recording.detailsOf<'removing'>(seq).change), seq, atUs };
    case 'compared':
      return {
        type,
        node,
        room: room(),
        peer: recording.nodes.numberOf(recording.detailsOf<'compared'>(seq).peer),
        seq,
        atUs,
      };
    case 'listed':
      return { type, node, room: room(), ...listChangeOf(recording, seq), seq, atUs };
    case 'read':
      return { type, node, room: room(), ...readOf(recording, seq), seq, atUs };
    default:
      return nodeEventAt(recording, { type, seq, atUs });
  }
}

/** Translates a line that is about nodes or disturbances, and names no message. */
function nodeEventAt(recording: Recording, { type, seq, atUs }: Pick<NodeEvent, 'type' | 'seq' | 'atUs'>): NodeEvent {
  const node = recording.nodeOf(seq);
  const room = () => recording.rooms.textOf(recording.roomOf(seq));
  switch (type) {
    case 'peer':
    case 'stopped':
    case 'disconnected':
    case 'first-packet':
    case 'lost-power':
    case 'server-retired':
      return { type, node, seq, atUs };
    case 'fault': // `scope` is what the fault hits, such as a client or the network.
    case 'recovered':
      return { type, node: node < 0 ? undefined : node, ...faultOf(recording, seq), seq, atUs };
    case 'hold-started':
    case 'hold-ended':
    case 'node-overloaded':
    case 'final-crash':
      return { type, seq, atUs };
    case 'room-reachable':
      return { type, node, room: room(), sinceUs: usOf(recording.detailsOf<typeof type>(seq).sinceMs), seq, atUs };
    case 'node-described': {
      const { machine, user, stateless } = recording.detailsOf<typeof type>(seq);
      const numberOf = (name?: string | number) => (name === undefined ? undefined : recording.nodes.numberOf(name));
      return { type, node, machine: numberOf(machine), user: numberOf(user), isStateless: stateless, seq, atUs };
    }
    case 'contact': {
      const { scope, peer } = recording.detailsOf<typeof type>(seq);
      return { type, scope, node, peer: recording.nodes.numberOf(peer), seq, atUs };
    }
    default:
      return { type, node, room: room(), seq, atUs };
  }
}

function faultOf(recording: Recording, seq: number) {
  const line = recording.detailsOf<'fault' | 'recovered'>(seq);
  const numbersOf = (names?: readonly (string | number)[]) => names?.map((name) => recording.nodes.numberOf(name));
  return {
    scope: line.scope,
    peers: numbersOf(line.peers),
    hitsAllUsers: line.allUsers,
    name: line.name,
    onlyDelays: line.onlyDelays,
    stepUs: usOf(line.stepMs),
    message: line.failedMessage?.toString(),
    needs: numbersOf(line.needs),
    idleSinceUs: usOf(line.idleSinceMs),
  };
}

function usOf(ms: number | undefined): number | undefined {
  return ms === undefined ? undefined : Math.round(ms * 1_000);
}

function listChangeOf(recording: Recording, seq: number) {
  const { messages, keptAbove, keptBelow, fromStart, state } = recording.detailsOf<'listed'>(seq);
  const entries = messages.map((item) => {
    const { message, body, pending = false } = typeof item === 'object' ? item : { message: item };
    return { message: message === emptyId ? '' : String(message), content: body, isPending: pending };
  });
  return { entries, keptAbove, keptBelow, isFromStart: fromStart, state: JSON.stringify(state) };
}

/** `extent` says which part of the room's history was read: `final` is all of it, after the test. */
function readOf(recording: Recording, seq: number) {
  const { extent, beyondHead, instance, elsewhere = [], replay = false } = recording.detailsOf<'read'>(seq);
  const items = recording
    .messagesReadAt(seq)
    .map(({ message, body }) => ({ message: recording.messages.textOf(message), content: body }));
  let startedSeq = recording.startOfTie(recording.startOfRead(seq));
  if (recording.files.length > 1) startedSeq = extent === 'final' ? recording.length : beforeLog;
  const { nodes } = recording;
  const holders = new Map(elsewhere.map((each) => [String(each.message), nodes.numberOf(each.instance)]));
  const source = instance === undefined ? undefined : { instance: nodes.numberOf(instance), holders };
  return { extent, items, startedSeq, beyondHead: beyondHead?.map(String), source, isReplay: replay };
}
