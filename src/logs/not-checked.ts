/** Lists the guarantees that a log cannot verify, each with the reason. */

import { getOrCreate } from '../base/maps.ts';
import { nameOfMessage } from '../checker/index.ts';
import type { Guarantees } from '../contract/index.ts';
import type { Recording } from './recording.ts';

interface Settings {
  readonly guarantees: Guarantees;
  readonly checksLatency: boolean;
  /** The log has every send (`broadcast`), join and fault. */
  readonly isComplete: boolean;
}

export function findNotChecked(
  recording: Recording,
  { guarantees, checksLatency, isComplete }: Settings,
): readonly string[] {
  const { delivery, order, to: recipients, persisted } = guarantees;
  const hasSeveralFiles = recording.files.length > 1;
  const noOrder = 'several files have no common order';
  const lacksFaults = !isComplete || hasSeveralFiles;
  // The guarantees allow losses during faults, and the log may omit faults, so any loss could be legitimate.
  const exemptsEveryLoss = lacksFaults && !persisted && (recipients !== 'connected' || delivery === 'at-most-once');
  const isPubSub = (recipients === 'connected' || recipients === 'subscribed') && !exemptsEveryLoss;
  const lacksSubscriptions = lacksFaults && recording.countOf('subscribed') === 0;
  const unsent = recording.messages.texts.filter(
    (_, message) => recording.broadcastOf(message) === undefined && !recording.isChange(message),
  );
  const unsentNames = recording.countOf('broadcast') > 0 ? listNames(unsent.map(nameOfMessage)) : 'delivered messages';
  const hasChanges = recording.countOf('edit') + recording.countOf('delete') > 0;
  const { hasTwoReceivers, idleNodes, withoutPredecessor } = analyzeSessions(recording);
  const gaps: readonly (readonly [isMissing: boolean, what: string, why: string])[] = [
    [unsent.length > 0 && !isComplete, `anyone sent ${unsentNames}`, 'no line has their event `broadcast`'],
    [recording.countOf('acknowledged') === 0, 'acknowledged messages are kept', 'no line has the event `acknowledged`'],
    [!recording.hasBodies, 'messages are altered', 'no line has a `body`'],
    [order.includes('total') && !hasTwoReceivers, 'all get the same order', 'no room has two nodes with deliveries'],
    [
      order.includes('total') && persisted && !isComplete && withoutPredecessor.length > 0,
      `anything is missing before ${listNames(withoutPredecessor)}`,
      'no node has deliveries on both sides',
    ],
    [
      exemptsEveryLoss,
      'messages are lost without a fault',
      hasSeveralFiles ? noOrder : 'log all joins and faults, and use --complete',
    ],
    [
      isPubSub && (hasSeveralFiles || (recipients === 'connected' && lacksSubscriptions)),
      'subscribers get every message',
      hasSeveralFiles ? noOrder : 'no line has the event `subscribed`',
    ],
    [hasChanges && hasSeveralFiles, 'a client goes back to an older version of a message', noOrder],
    [recording.countOf('removing') > 0 && hasSeveralFiles, 'a removed member still gets messages', noOrder],
    [
      hasChanges && recording.countOf('listed') === 0,
      'edits and deletions reach anyone',
      'no line has the event `listed`',
    ],
    [
      recording.countOf('edit') > 0 && lacksBodies(recording),
      'each list has the last edit',
      'some entries have no `body`',
    ],
    [
      hasSeveralFiles && order.length > 0 && recording.countOf('peer') > 0,
      'a peer delivers a message without an earlier one that a crash lost',
      noOrder,
    ],
    [checksLatency && hasSeveralFiles, 'messages are late', noOrder],
    [
      recording.hasTimes && recording.firstUntimedSeq !== undefined && recording.countOf('fault') > 0,
      'the system recovers in time after a fault',
      'only some lines have a `time`',
    ],
    [hasSeveralFiles && order.includes('real-time'), 'messages keep real-time order', noOrder],
    [
      hasSeveralFiles && recipients === 'members' && !order.includes('total') && recording.countOf('joined') > 0,
      'clients get every message after `joined`',
      noOrder,
    ],
    [
      hasSeveralFiles && recipients === 'members' && idleNodes.length > 0,
      `${listNames(idleNodes)} missed anything after joining`,
      noOrder,
    ],
  ];
  return gaps.flatMap(([isMissing, what, why]) => (isMissing ? [`whether ${what}: ${why}`] : []));
}

/**
 * A session is one node's time in a room since its join. `hasTwoReceivers`: some room has deliveries at two nodes.
 * `idleNodes`: nodes without a delivery since their last join. `withoutPredecessor`: messages that are first in some
 * session, and that no session has after another message.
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
      const first = getOrCreate(firstDeliveries, room, () => seq);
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
  const idleNodes = [...hasDelivered].flatMap(([session, has]) =>
    has ? [] : nodes.textOf(session % nodes.texts.length),
  );
  return {
    hasTwoReceivers,
    idleNodes: [...new Set(idleNodes)],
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
