/**
 * Shortens the crash loops in a timeline. A failed start is a process that exits by itself before it has accepted a
 * connection or received a message, for example because its database is not ready.
 */
import type { NodeId } from '../../contract/index.ts';
import { isSegment, messageFinder } from '../../run/mentions.ts';
import type { TraceEntry } from '../../simulator/index.ts';
import type { Line, TracedFailure } from './types.ts';

interface FailedStart {
  readonly boot: TraceEntry;
  readonly exit: TraceEntry;
}

/** Consecutive failed starts of one node. */
interface Series {
  readonly starts: FailedStart[];
  /** The boot that follows them. */
  next: TraceEntry | undefined;
}

/**
 * A series keeps only its last exit. It has no line at all if it begins with the node's first boot, and is over before
 * `sentEvent`, in which the message of the finding was sent.
 */
export function foldFailedStarts(
  lines: readonly Line[],
  failure: TracedFailure,
  sentEvent: number | undefined,
): readonly Line[] {
  const hidden = new Set<TraceEntry>();
  const counts = new Map<TraceEntry, number>();
  for (const { starts, next } of seriesOf(failure)) {
    const { boot } = starts[0]!;
    const isFirstBoot = boot === failure.entries.find(({ what, node }) => what === 'boot' && node === boot.node);
    const isOver = isFirstBoot && next !== undefined && next.event < (sentEvent ?? 0);
    if (!isOver && starts.length === 1) continue;
    for (const start of starts) hidden.add(start.boot).add(start.exit);
    if (isOver) hidden.add(next);
    else counts.set(starts.at(-1)!.exit, starts.length);
  }
  return lines.flatMap((line) => {
    const count = counts.get(line.entry);
    if (count !== undefined) return { ...line, text: `${line.text} (the last of ${count} failed starts)` };
    return hidden.has(line.entry) ? [] : line;
  });
}

function seriesOf({ entries, isClient }: TracedFailure): readonly Series[] {
  if (!entries.some(isExit)) return [];
  const messagesIn = messageFinder(entries);
  const endsStart = ({ what, detail }: TraceEntry) =>
    what === 'signal' ||
    (what === 'send' && detail.kind === 'syn-ack') ||
    (what === 'receive' && isSegment(detail) && messagesIn(detail.bytes).length > 0);
  const all: Series[] = [];
  const latest = new Map<NodeId, Series>();
  const starting = new Map<NodeId, TraceEntry>();
  for (const entry of entries) {
    const { what, node } = entry;
    const boot = starting.get(node);
    const series = latest.get(node);
    if (what === 'boot' && !isClient(node)) {
      starting.set(node, entry);
      if (series !== undefined) series.next ??= entry;
    } else if (boot !== undefined && isExit(entry)) {
      const extended: Series = series?.next === boot ? series : { starts: [], next: undefined };
      if (extended !== series) all.push(extended);
      extended.starts.push({ boot, exit: entry });
      extended.next = undefined;
      latest.set(node, extended);
      starting.delete(node);
    } else if (boot !== undefined && endsStart(entry)) starting.delete(node);
  }
  return all;
}

function isExit({ what, name }: TraceEntry): boolean {
  return what === 'crash' && name === 'exit';
}
