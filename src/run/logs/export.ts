/** Writes the history of a simulated run as a log for `tutti check`. */

import { defined } from '../../base/assert.ts';
import {
  type EventOf,
  faultsWithoutEnd,
  type HistoryClaims,
  type HistoryEvent,
  type MessageCopy,
  type NodeEvent,
} from '../../checker/index.ts';
import type { NodeId } from '../../contract/index.ts';
import { printPercentiles } from '../../scenario/deadlines.ts';
import { formatHistory } from '../../scenario/values/history.ts';
import { emptyId, type WrittenLine } from './line.ts';

export interface ExportedRun {
  readonly events: readonly HistoryEvent[];
  readonly claims: HistoryClaims;
  readonly isFinished: boolean;
  nameOf(node: NodeId): string;
}

/** Line 1 is the `options` line. */
const firstEventLine = 2;

/** Yields the lines, each with its newline. */
export function* exportHistory({ events, claims, isFinished, nameOf }: ExportedRun): Iterable<string> {
  const { guarantees } = claims;
  yield format({
    event: 'options',
    ...guarantees,
    history: formatHistory(guarantees.history),
    percentilesMs: printPercentiles(claims.percentiles, (us) => us / 1_000),
    latencyMs: claims.latencyLimitUs / 1_000,
    deadline: claims.deadline,
    healWithinMs: claims.recoveryLimitUs / 1_000,
    crashStop: claims.isCrashStop || undefined,
    resubscribe: claims.clientsResubscribe,
    sequenced: true,
    complete: true,
    unfinished: !isFinished,
  });
  const endless = new Set<HistoryEvent>(faultsWithoutEnd(events));
  for (const event of events) {
    const time = defined(event.atUs, 'the time of an event') / 1_000;
    yield format({ ...lineOf(event, nameOf), ...(endless.has(event) && { permanent: true }), time });
  }
}

function format(line: WrittenLine): string {
  return `${JSON.stringify(line)}\n`;
}

function lineOf(event: HistoryEvent, nameOf: ExportedRun['nameOf']): WrittenLine {
  switch (event.type) {
    case 'sent':
      return {
        event: 'broadcast',
        node: nameOf(defined(event.node, 'the sender')),
        room: event.room,
        ...idAndBodyOf(event),
        probe: event.isProbe,
        underLoad: event.mayBeRefused,
      };
    case 'applied':
      return { event: event.type, node: nameOf(event.node), room: event.room, ...idAndBodyOf(event) };
    case 'delivered':
      return {
        event: event.type,
        node: nameOf(event.node),
        room: event.room,
        ...idAndBodyOf(event),
        position: event.position,
      };
    case 'listed':
      return {
        event: event.type,
        node: nameOf(event.node),
        room: event.room,
        messages: event.entries.map((entry) => ({ ...idAndBodyOf(entry), pending: entry.isPending })),
        keptAbove: event.keptAbove,
        keptBelow: event.keptBelow,
        fromStart: event.isFromStart,
        state: event.state === undefined ? undefined : JSON.parse(event.state),
      };
    case 'edit':
    case 'delete': {
      const line = { node: nameOf(event.node), message: event.message, change: event.change };
      return event.type === 'edit'
        ? { event: 'edit', ...line, body: event.content ?? '' }
        : { event: 'delete', ...line };
    }
    case 'removing':
      return { event: event.type, node: nameOf(event.node), room: event.room, change: event.change };
    case 'compared':
      return { event: event.type, node: nameOf(event.node), room: event.room, peer: nameOf(event.peer) };
    case 'outcome':
      return { event: event.outcome, message: event.message };
    case 'refused':
      return { event: event.type, message: event.message };
    case 'restarted': // `durable`: the client still knows which messages it has delivered.
      return { event: event.type, node: nameOf(event.node), durable: event.isDurable };
    case 'expected':
      throw new Error('only a log has expected messages');
    case 'declared-lost':
      return { event: event.type, messages: [...event.messages] };
    case 'exempt': // The node need not get the message.
    case 'stored':
      return { event: event.type, node: nameOf(event.node), message: event.message };
    case 'read':
      return {
        event: event.type,
        node: nameOf(event.node),
        room: event.room,
        messages: event.items.map(idAndBodyOf),
        extent: event.extent,
        startLine: firstEventLine + event.startedSeq,
        beyondHead: event.beyondHead?.slice(),
        ...sourceOf(event, nameOf),
        replay: event.isReplay,
      };
    default:
      return nodeLineOf(event, nameOf);
  }
}

function nodeLineOf(event: NodeEvent, nameOf: ExportedRun['nameOf']): WrittenLine {
  switch (event.type) {
    case 'peer':
    case 'stopped':
    case 'disconnected':
    case 'first-packet':
    case 'lost-power':
    case 'server-retired':
      return { event: event.type, node: nameOf(event.node) };
    case 'fault':
      return {
        event: event.type,
        ...placeOf(event, nameOf),
        onlyDelays: event.onlyDelays,
        stepMs: msOf(event.stepUs),
        failedMessage: event.message,
        needs: event.needs?.map(nameOf),
        idleSinceMs: msOf(event.idleSinceUs),
      };
    case 'recovered':
      return { event: event.type, ...placeOf(event, nameOf) };
    case 'room-reachable':
      return { event: event.type, node: nameOf(event.node), room: event.room, sinceMs: msOf(event.sinceUs) };
    case 'node-described': {
      const [machine, user] = [event.machine, event.user].map((node) => (node === undefined ? node : nameOf(node)));
      return { event: event.type, node: nameOf(event.node), machine, user, stateless: event.isStateless };
    }
    case 'node-overloaded':
    case 'final-crash':
    case 'hold-started':
    case 'hold-ended':
      return { event: event.type };
    case 'contact':
      return { event: event.type, scope: event.scope, node: nameOf(event.node), peer: nameOf(event.peer) };
    default:
      return { event: event.type, node: nameOf(event.node), room: event.room };
  }
}

/** The checker asks for the holder of a message only if the read lacks that message. */
function sourceOf({ source, items }: EventOf<'read'>, nameOf: ExportedRun['nameOf']) {
  if (source === undefined) return {};
  const returned = new Set(items.map(({ message }) => message));
  const elsewhere = [...source.holders]
    .filter(([message]) => !returned.has(message))
    .map(([message, holder]) => ({ message: idAndBodyOf({ message }).message, instance: nameOf(holder) }));
  return { instance: nameOf(source.instance), elsewhere };
}

function placeOf(event: EventOf<'fault' | 'recovered'>, nameOf: ExportedRun['nameOf']) {
  const { scope, node, peers, hitsAllUsers: allUsers, name } = event;
  return { scope, node: node === undefined ? undefined : nameOf(node), peers: peers?.map(nameOf), allUsers, name };
}

function msOf(us: number | undefined): number | undefined {
  return us === undefined ? undefined : us / 1_000;
}

/** A client may deliver bytes without a message id, but the log format requires a non-empty id. */
function idAndBodyOf({ message, content }: MessageCopy) {
  return { message: message || emptyId, body: content };
}
