/** Lists what a log has not exercised, each with the reason. A message that may be missing is a doubt instead. */

import {
  exemptions,
  type MessageCounts,
  type MessageRecord,
  nameOfMessage,
  type RoomRecord,
} from '../../checker/index.ts';
import type { Guarantees, Violation } from '../../contract/index.ts';
import type { LineKind } from './line.ts';
import type { Recording } from './recording.ts';

interface Settings {
  readonly guarantees: Guarantees;
  /** The log has every send (`broadcast`), join and fault. */
  readonly isComplete: boolean;
}

interface Checked {
  readonly rooms: readonly Readonly<RoomRecord>[];
  readonly counts: MessageCounts;
  readonly findings: readonly Violation[];
}

/** A property of the checker that a log may leave partly unchecked. */
export type WeakenedProperty = 'ordered' | 'exactly-once' | 'all-or-nothing' | 'persisted' | 'liveness';

export interface SkippedCheck {
  readonly text: string;
  readonly weakens: readonly WeakenedProperty[];
}

type Gap = readonly [isMissing: boolean, what: string, why: string, ...weakens: WeakenedProperty[]];

const noOrder = 'several files have no common order';

export function findNotChecked(
  recording: Recording,
  { guarantees, isComplete }: Settings,
  checked: Checked,
): readonly SkippedCheck[] {
  const { order, to: recipients, persisted } = guarantees;
  const { hasTwoReceivers, withoutPredecessor } = analyzeSessions(recording);
  const messages = checked.rooms.flatMap((room) => room.messages);
  const namesOf = (test: (message: MessageRecord) => boolean) =>
    messages.filter(test).map(({ id }) => nameOfMessage(id));
  const rejected = namesOf(({ outcome, isProbe }) => outcome === 'rejected' && !isProbe);
  const hasBroadcast = ({ id }: MessageRecord) => recording.broadcastOf(recording.messages.numberOf(id)) !== undefined;
  const loggedLate = namesOf((message) => message.sender === undefined && hasBroadcast(message));
  const silentNodes = recipients === 'one' ? [] : findSilentNodes(recording, checked, isComplete);
  const gaps: readonly Gap[] = [
    [
      recording.countOf('broadcast') === 0 && messages.length > 0,
      'anyone sent the delivered messages',
      'no line has the event `broadcast`',
      'exactly-once',
    ],
    [
      order.length > 0 && loggedLate.length > 0,
      `the order of sending holds for ${listNames(loggedLate)}`,
      'the `broadcast` line follows a delivery or the acknowledgement',
      'ordered',
    ],
    [rejected.length > 0, `${listNames(rejected)} would have arrived`, 'the send was rejected'],
    [
      silentNodes.length > 0,
      `messages reach ${listNames(silentNodes)}`,
      'no line shows a delivery there',
      'all-or-nothing',
    ],
    [
      recording.countOf('acknowledged') === 0,
      'acknowledged messages are kept',
      'no line has the event `acknowledged`',
      'all-or-nothing',
      'persisted',
    ],
    [!recording.hasBodies, 'messages are altered', 'no line has a `body`', 'exactly-once'],
    [
      order.includes('total') && !hasTwoReceivers,
      'all get the same order',
      'no room has two nodes with deliveries',
      'ordered',
    ],
    [
      order.includes('total') && persisted && !isComplete && withoutPredecessor.length > 0,
      `anything is missing before ${listNames(withoutPredecessor)}`,
      'no node has deliveries on both sides',
      'all-or-nothing',
    ],
    [
      checked.counts.exempted.some(
        ({ kind, reason }) => kind === 'duplicated' && exemptions[reason].state === 'undecided',
      ),
      'a fault explains each repeated job',
      'log each `fault` with a `time` in one file, and use --complete',
      'exactly-once',
    ],
    ...gapsOfChanges(recording),
    ...gapsOfTimes(recording, guarantees, checked),
  ];
  return gaps.flatMap(([isMissing, what, why, ...weakens]) =>
    isMissing ? { text: `whether ${what}: ${why}`, weakens } : [],
  );
}

function gapsOfTimes(recording: Recording, { order }: Guarantees, { rooms }: Checked): readonly Gap[] {
  const hasSeveralFiles = recording.files.length > 1;
  return [
    [hasSeveralFiles && order.includes('real-time'), 'messages keep real-time order', noOrder, 'ordered'],
    [
      !hasSeveralFiles && order.includes('real-time') && rooms.some(hasUnacknowledgedEcho),
      "messages keep real-time order after a sender's own delivery",
      'it may be a local echo, so log `acknowledged`',
      'ordered',
    ],
  ];
}

function gapsOfChanges(recording: Recording): readonly Gap[] {
  const hasSeveralFiles = recording.files.length > 1;
  const hasChanges = recording.countOf('edit') + recording.countOf('delete') > 0;
  return [
    [hasChanges && hasSeveralFiles, 'a client goes back to an older version of a message', noOrder, 'ordered'],
    [
      recording.countOf('removing') > 0 && hasSeveralFiles,
      'a removed member still gets messages',
      noOrder,
      'all-or-nothing',
    ],
    [
      hasChanges && recording.countOf('listed') === 0,
      'edits and deletions reach anyone',
      'no line has the event `listed`',
      'all-or-nothing',
    ],
    [
      recording.countOf('edit') > 0 && lacksBodies(recording),
      'each list has the last edit',
      'some entries have no `body`',
      'all-or-nothing',
    ],
  ];
}

/**
 * Names the clients without deliveries, unless a finding is about them. A client that has deliveries only in some of
 * its rooms is named with each other room.
 */
function findSilentNodes(recording: Recording, { rooms, findings }: Checked, isComplete: boolean): readonly string[] {
  const nodesWith = (...kinds: LineKind[]) => recording.seqsOf(kinds).map((seq) => recording.nodeOf(seq));
  // The checker leaves out some deliveries, such as those to a client that is no member. So this reads the lines.
  const receiversByRoom = new Map<string, Set<number>>();
  for (let seq = 0; seq < recording.length; seq++) {
    const kind = recording.kindOf(seq);
    const isDelivery = kind === 'delivered' || (kind === 'listed' && recording.messagesGotAt(seq).length > 0);
    if (!isDelivery) continue;
    const room = recording.rooms.textOf(recording.roomOf(seq));
    receiversByRoom.getOrInsertComputed(room, () => new Set()).add(recording.nodeOf(seq));
  }
  const receivers = new Set([...receiversByRoom.values()].flatMap((nodes) => [...nodes]));
  const silent = nodesWith('peer', 'restarted', 'stopped', 'disconnected').filter((node) => !receivers.has(node));
  // These lines name no room, so their nodes may belong to any room.
  const ofAnyRoom = new Set(isComplete ? silent : [...silent, ...nodesWith('peer')]);
  const reported = new Set(findings.map(({ nodes }) => nodes[0]));
  const names = new Set<string>();
  for (const room of rooms.filter(({ messages }) => messages.length > 0)) {
    const reached = receiversByRoom.get(room.name);
    for (const node of [...room.clients, ...room.senders, ...ofAnyRoom]) {
      if (reached?.has(node) || reported.has(node)) continue;
      const name = recording.nodes.textOf(node);
      names.add(receivers.has(node) ? `${name} in ${room.name}` : name);
    }
  }
  return [...names];
}

function hasUnacknowledgedEcho({ messages }: Readonly<RoomRecord>): boolean {
  return messages.some(({ hasLateEcho, outcome }) => hasLateEcho && outcome === undefined);
}

/**
 * A session is one node's time in a room since its join. `hasTwoReceivers`: some room has deliveries at two nodes.
 * `withoutPredecessor`: messages that are first in some session, and that no session has after another message.
 */
function analyzeSessions(recording: Recording) {
  const { nodes, messages } = recording;
  const firstDeliveries = new Map<number, number>();
  const hasDelivered = new Map<number, boolean>();
  const starts = new Set<number>();
  const hasPredecessor = new Uint8Array(messages.texts.length);
  let hasTwoReceivers = false;
  for (let seq = 0; seq < recording.length; seq++) {
    const kind = recording.kindOf(seq);
    if (kind !== 'joined' && kind !== 'delivered') continue;
    const node = recording.nodeOf(seq);
    const room = recording.roomOf(seq);
    const session = room * nodes.texts.length + node;
    if (kind === 'delivered') {
      const first = firstDeliveries.getOrInsert(room, seq);
      hasTwoReceivers ||= recording.nodeOf(first) !== node;
      if (hasDelivered.get(session)) hasPredecessor[recording.messageOf(seq)] = 1;
      else starts.add(recording.messageOf(seq));
    }
    hasDelivered.set(session, kind === 'delivered');
  }
  // Nothing can be missing before a room's first message, so leave out one message per room. `Map.delete` returns true
  // only the first time for each room.
  const withoutPredecessor = [...starts].filter(
    (message) => !hasPredecessor[message] && !firstDeliveries.delete(recording.roomOfMessage(message)),
  );
  return {
    hasTwoReceivers,
    withoutPredecessor: withoutPredecessor.map((message) => nameOfMessage(messages.textOf(message))),
  };
}

function lacksBodies(recording: Recording): boolean {
  for (let seq = 0; seq < recording.length; seq++) {
    const hasEntries = recording.kindOf(seq) === 'listed' || recording.kindOf(seq) === 'read';
    if (hasEntries && recording.messagesReadAt(seq).some(({ body }) => body === undefined)) return true;
  }
  return false;
}

const maxNamed = 3;

function listNames(names: readonly string[]): string {
  const rest = names.length - maxNamed;
  return [...names.slice(0, maxNamed), ...(rest > 0 ? [`${rest} more`] : [])].join(', ');
}
