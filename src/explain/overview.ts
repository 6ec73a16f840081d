/** The timeline of a run without a finding: its faults, and the messages sent just before and after them. */
import { groupBy, itemAt, lastOf } from '../base/lists.ts';
import type { NodeId } from '../contract/index.ts';
import type { TimelineRow } from '../run/evidence.ts';
import { isPacketEntry, sidesOf } from '../simulator/index.ts';
import { copiesOf, diskWritesOf } from './graph/copies.ts';
import type { HopGraph, MessagePath } from './graph/hop-graph.ts';
import { chainTo, lastInputOf } from './graph/routes.ts';
import { beginsFault } from './rows/faults.ts';
import { type Line, linesAt, timelineRowOf } from './rows/lines.ts';
import { formatTime } from './trace/describe.ts';
import { promptUs } from './trace/transfer-text.ts';

/** A hand-written scenario rarely has more faults. */
const maxFaults = 10;
const maxMessages = 4;

export function overviewRowsOf(graph: HopGraph): readonly TimelineRow[] {
  const faults = graph.entries
    .slice(0, graph.finalReadsIndex)
    .flatMap((entry, index) => (beginsFault(graph, entry, index) && !isPacketEntry(entry) ? index : []));
  const shown = faults.slice(0, maxFaults);
  const detections = graph.entries.flatMap(({ what }, index) => (what === 'detection' ? index : []));
  const sent = [...graph.paths.values()].filter(({ isProbe }) => !isProbe);
  const neighbours = (shown.length === 0 ? [0] : shown).flatMap((faultIndex) => [
    sent.findLast(({ sentIndex }) => sentIndex < faultIndex),
    sent.find(({ sentIndex }) => sentIndex >= faultIndex),
  ]);
  const hit = shown.flatMap((index) => sidesOf(graph.at(index)).flat());
  const followed = [...new Set(neighbours)].filter((path) => path !== undefined).slice(0, maxMessages);
  const lines = [
    ...linesAt(...shown, ...detections.slice(0, maxMessages)),
    ...followed.flatMap((path) => arrivalLines(graph, path, hit)),
  ].sort((one, other) => one.index - other.index);
  const ids = followed.map(({ id }) => id);
  const rows = groupBy(lines, ({ index }) => index).map(([line]) => timelineRowOf(graph, line, ids));
  return faults.length > maxFaults ? withOmission(graph, rows, faults.slice(maxFaults)) : rows;
}

/** Returns lines for the message's path to a client that a fault has hit, or else to the one that gets it last. */
function arrivalLines(graph: HopGraph, path: MessagePath, hit: readonly NodeId[]): readonly Line[] {
  const live = path.deliveries.filter(
    ({ node, index }) => !graph.isFreshClient(node) && graph.at(index).name !== 'readReturned',
  );
  const delivery = live.find(({ node }) => hit.includes(node)) ?? live.at(-1);
  const last = (delivery && lastInputOf(graph, path, delivery)) ?? path.hops[0];
  const hops = (last ? chainTo(graph, path, last) : []).flatMap(({ index, readIndex = index }) => {
    const isLate = graph.timeOf(readIndex) - graph.timeOf(index) > promptUs;
    return isLate ? [index, readIndex] : index;
  });
  return [...linesAt(path.sentIndex, graph.outcomes.get(path.id), delivery?.index, ...hops), ...diskLines(graph, path)];
}

function diskLines(graph: HopGraph, path: MessagePath): readonly Line[] {
  const index = diskWritesOf(graph, path.id).find((each) => !graph.isClient(graph.at(each).node));
  const [copy] = index === undefined ? [] : copiesOf(graph, path, graph.at(index).node, graph.finalReadsIndex);
  if (copy === undefined) return [];
  const { writeIndex, syncIndex } = copy;
  return syncIndex === undefined ? [{ index: writeIndex, remark: 'without a sync' }] : linesAt(writeIndex, syncIndex);
}

function withOmission(graph: HopGraph, rows: readonly TimelineRow[], omitted: readonly number[]) {
  const { atUs, event } = graph.at(itemAt(omitted, 0));
  const until = formatTime(graph.timeOf(lastOf(omitted)));
  const count = omitted.length === 1 ? '1 other fault is' : `${omitted.length} other faults, up to ${until}, are`;
  const place = rows.findLastIndex((row) => row.event <= event) + 1;
  return rows.toSpliced(place, 0, { atUs, event, actor: '', text: `(${count} not shown)` });
}
