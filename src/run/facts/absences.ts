/** Measures for how long clients were away, and how many messages they missed meanwhile. */

import { partitionPoint } from '../../base/lists.ts';
import type { Checker } from '../../checker/index.ts';
import type { NodeId } from '../../contract/index.ts';
import type { Bounds } from '../result.ts';

interface Absence {
  readonly node: NodeId;
  readonly name: string;
  readonly startSeq: number;
  readonly endSeq: number;
  readonly lengthUs: number;
}

const absenceNames = ['disconnect', 'leave', 'crash', 'link-outage'];

/** Only the longest absences are measured, because a storm has one for each client. */
const maxMeasured = 10;

export function absenceBoundsOf(
  { messages }: Checker,
  clients: readonly NodeId[],
): Pick<Bounds, 'offlineUs' | 'missedMessages'> {
  const absences: Absence[] = [];
  for (const node of clients) {
    for (const { name, startSeq, endSeq, startUs = 0, endUs } of messages.disturbances.ofClient(node)) {
      if (endUs !== undefined && absenceNames.includes(name))
        absences.push({ node, name, startSeq, endSeq, lengthUs: endUs - startUs });
    }
  }
  const bounds = { offlineUs: 0, missedMessages: 0 };
  for (const absence of absences.sort((one, other) => other.lengthUs - one.lengthUs).slice(0, maxMeasured)) {
    const { missed, received } = countDuring(absence, messages);
    // A partition may have cut only one of the client's links.
    const wasOffline = absence.name !== 'link-outage' || (missed > 0 && received === 0);
    if (wasOffline) bounds.offlineUs = Math.max(bounds.offlineUs, absence.lengthUs);
    bounds.missedMessages = Math.max(bounds.missedMessages, missed);
  }
  return bounds;
}

/** Counts the messages of others that were sent and accepted during the absence. */
function countDuring({ node, startSeq, endSeq }: Absence, { rooms }: Checker['messages']) {
  const counts = { missed: 0, received: 0 };
  for (const room of rooms.values()) {
    const receiver = room.receiverOf(node);
    if (receiver === undefined) continue;
    const indexAt = (seq: number) => partitionPoint(room.messages, ({ sentSeq }) => sentSeq < seq);
    for (const message of room.messages.slice(indexAt(startSeq), indexAt(endSeq))) {
      if (message.sender === node || message.committedSeq > endSeq) continue;
      counts[(receiver.deliveries.get(message) ?? endSeq) < endSeq ? 'received' : 'missed']++;
    }
  }
  return counts;
}
