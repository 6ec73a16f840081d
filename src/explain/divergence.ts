/** Finds the first event in which two executions of a run differ, and describes it. */

import { nodeNamerOf, type RunDetails, runCase } from '../run/index.ts';
import type { DescribedEvent, FirstDifference } from '../run/non-determinism.ts';
import type { RunOptions } from '../run/options.ts';
import { findDivergence, type TraceEntry } from '../simulator/index.ts';
import { describeEvent } from './trace/describe.ts';
import { maskedEntries } from './trace/masked-trace.ts';

export function findFirstDifference(options: RunOptions, isShared: boolean): FirstDifference | undefined {
  const executeWith =
    (isolateProcesses: boolean): Execute =>
    (records) =>
      runCase({ ...options, ...records, isolateProcesses }, 'unjudged').details;
  const view = firstDivergence(executeWith(false), executeWith(isShared));
  if (view === undefined) return undefined;
  const { event, first, second } = view;
  const maxLength = Math.max(first.length, second.length);
  let nth = 0;
  while (nth < maxLength && first[nth]?.text === second[nth]?.text && first[nth]?.atUs === second[nth]?.atUs) nth++;
  // If both runs describe this event identically, show the first description, which is that of the event itself.
  const index = nth === maxLength ? 0 : nth;
  return { event, first: eventAt(index, first), second: eventAt(index, second) };
}

/**
 * `events` describes the trace entries of one event. Returns the description at `index`. If there are fewer, returns
 * the first one, followed by "and nothing more".
 */
function eventAt(index: number, events: readonly DescribedEvent[]): DescribedEvent | null {
  const [event] = events;
  return events[index] ?? (event === undefined ? null : { ...event, text: `${event.text}, and nothing more` });
}

/** Executes a run with these options. */
export type Execute = (records: Pick<RunOptions, 'checkpoints' | 'tracer'>) => RunDetails;

/** The first event in which two runs differ. */
export interface DivergenceView {
  /** The number of the first event that differs in its trace entries or content, or that only one run has. */
  readonly event: number;
  readonly first: readonly DescribedEvent[];
  readonly second: readonly DescribedEvent[];
}

/** The maximum number of events that are traced in full, with a digest checkpoint after each one. */
const maxTracedEvents = 4096;

/**
 * Finds the first difference between two runs by bisecting over their digest checkpoints. Then executes both runs again
 * to trace the events around the difference. Returns undefined if the runs are equal, or if the difference does not
 * recur.
 */
export function firstDivergence(one: Execute, other: Execute): DivergenceView | undefined {
  const both = (trace: (run: Execute) => WindowTrace) => [trace(one), trace(other)] as const;
  let window: EventWindow | undefined = { after: 0, by: Number.POSITIVE_INFINITY };
  while (window !== undefined && window.by - window.after > maxTracedEvents) {
    const current: EventWindow = window;
    const part = divergingWindow(
      both((run) => traceWindow(run, current)),
      current,
    );
    // Give up if the range of events that contains the first difference no longer shrinks.
    window = part !== undefined && part.by - part.after < current.by - current.after ? part : undefined;
  }
  if (window === undefined) return undefined;
  const described = window;
  const traces = both((run) => traceWindow(run, described, described));
  const event = divergingWindow(traces, window)?.by;
  if (event === undefined || event > window.by) return undefined;
  const [first, second] = traces;
  return { event, first: first.descriptions.get(event) ?? [], second: second.descriptions.get(event) ?? [] };
}

/** Events after `after`, up to and including `by`. */
interface EventWindow {
  readonly after: number;
  readonly by: number;
}

/** The result of executing a run once, with tracing limited to a range of events. */
interface WindowTrace {
  readonly events: number;
  readonly digest: string;
  readonly checkpoints: RunDetails['checkpoints'];
  /** The descriptions of the trace entries, keyed by event number. */
  readonly descriptions: ReadonlyMap<number, readonly DescribedEvent[]>;
}

function traceWindow(run: Execute, { after, by }: EventWindow, described?: EventWindow): WindowTrace {
  const entries: TraceEntry[] = [];
  const record = (entry: TraceEntry) => {
    if (described !== undefined && entry.event > described.after && entry.event <= described.by) entries.push(entry);
  };
  const details = run({ checkpoints: { every: 1, after, until: by }, tracer: described && { record } });
  const descriptions = new Map<number, DescribedEvent[]>();
  for (const entry of maskedEntries(entries, details.secrets)) {
    const description = {
      atUs: entry.atUs,
      text: describeEvent(entry, nodeNamerOf(details)),
    };
    descriptions.getOrInsertComputed(entry.event, () => []).push(description);
  }
  const { events, digest, checkpoints } = details;
  return { events, digest, checkpoints, descriptions };
}

/**
 * Returns the first range of events in which the two executions differ: between two checkpoints, or after their last
 * common checkpoint.
 */
function divergingWindow(
  [one, other]: readonly [WindowTrace, WindowTrace],
  { after }: EventWindow,
): EventWindow | undefined {
  const divergence = findDivergence(one.checkpoints, other.checkpoints);
  if (divergence !== undefined) return { after: Math.max(after, divergence.after), by: divergence.by };
  if (one.events === other.events && one.digest === other.digest) return undefined;
  const shorter = Math.min(one.events, other.events);
  const lastCommon = [one, other].map(
    ({ checkpoints }) => checkpoints.items.findLast(({ event }) => event <= shorter)?.event,
  );
  return {
    after: Math.max(after, Math.min(...lastCommon.map((event) => event ?? 0))),
    by: one.events === other.events ? shorter : shorter + 1,
  };
}
