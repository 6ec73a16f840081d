/** The position that each message had in the log of its room, as far as the reports of clients show it. */
import { defined } from '../../base/assert.ts';
import { itemAt, partitionPoint } from '../../base/lists.ts';
import type { MessageId, RoomId } from '../../contract/index.ts';
import type { Trails } from './trails.ts';

/**
 * From 1, at the time when clients first got the message. One that no client has got has none. `takenUs` has the times
 * at which faults took messages from the log, and so freed their positions.
 */
export function positionsIn(
  room: RoomId,
  trails: Trails,
  takenUs: ReadonlyMap<MessageId, number>,
): ReadonlyMap<MessageId, number> {
  const firstReports = new Map<MessageId, number>();
  for (const [id, trail] of trails.byId)
    if (trail.room === room && trail.reports.length > 0) firstReports.set(id, itemAt(trail.reports, 0).index);
  const firstReportOf = (id: MessageId) => defined(firstReports.get(id), 'the first report of a message');
  const history = historyOf(room, trails);
  // A later fault, a retention or a bug of the read may have kept messages from the reader.
  const read = new Set(history);
  const unread = [...firstReports.keys()].filter((id) => !read.has(id));
  const countReadBefore = counterOf(history.map(firstReportOf));
  const countUnreadBefore = counterOf(unread.map(firstReportOf));
  const countTakenBefore = counterOf(unread.flatMap((id) => takenUs.get(id) ?? []));
  const countUnreadAt = (index: number) => countUnreadBefore(index) - countTakenBefore(trails.timeOf(index));

  const positions = new Map<MessageId, number>();
  for (const id of unread) {
    const index = firstReportOf(id);
    positions.set(id, countReadBefore(index) + countUnreadAt(index) + 1);
  }
  // Perhaps only the reader has got a message, but members have got the next ones.
  let shownIndex = Number.POSITIVE_INFINITY;
  for (const [place, id] of [...history.entries()].reverse()) {
    shownIndex = Math.min(shownIndex, firstReportOf(id));
    positions.set(id, place + countUnreadAt(shownIndex) + 1);
  }
  return positions;
}

/** As the first new reader has got it. A list may load its pages in any order, and does not count. */
function historyOf(room: RoomId, trails: Trails): readonly MessageId[] {
  const readers = trails.reporters.filter((node) => trails.isNewReader(node) && !trails.showsList(node));
  const reads = readers.map((node) => trails.reportsOf(node).filter((report) => report.room === room));
  const reports = reads.find((each) => each.length > 0) ?? [];
  return reports.filter(({ pass }) => pass === reports.at(-1)?.pass).map(({ message }) => message.id);
}

/** Returns a function that counts the values below a limit. */
function counterOf(values: readonly number[]): (limit: number) => number {
  const sorted = values.toSorted((one, other) => one - other);
  return (limit) => partitionPoint(sorted, (value) => value < limit);
}
