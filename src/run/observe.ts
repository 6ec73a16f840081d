/**
 * Repeats a run in order to watch more of it: its trace, a later part of its trace, or the states of its processes. A
 * repetition counts only if it has the digest of the original run.
 */
import { placeholder, type TraceEntry } from '../simulator/index.ts';
import { detailsOf, type RunDetails } from './details.ts';
import { execute } from './execution.ts';
import type { ExecutionOptions, RunOptions } from './options.ts';
import { covers, type Trace } from './trace.ts';

/** `cut-off`: a limit of wall time or memory has ended the repetition early, as on a busy machine. */
type Repetition =
  | { readonly outcome: 'same'; readonly details: RunDetails }
  | { readonly outcome: 'different' | 'cut-off'; readonly details?: undefined };

/** Repeats the run that `options` gave, with these observers. `digest` is that of the original run. */
export function observe(options: RunOptions, digest: string, observers: ExecutionOptions): Repetition {
  const silent = { ...options, onNotice: undefined, onMilestone: undefined, mayBeCutOff: false };
  const details = detailsOf(execute(silent, observers), observers);
  if (details.digest === digest) return { outcome: 'same', details: withRepeatableTrace(details, options, observers) };
  return { outcome: ['memory', 'resources', 'event-timeout'].includes(details.end) ? 'cut-off' : 'different' };
}

/**
 * Lets an incomplete trace rerun the scenario to record the events around a given event. Only the latest rerun's trace
 * stays in memory.
 */
export function withRepeatableTrace(
  details: RunDetails,
  options: RunOptions,
  { translateAt, superviseRepetition = (repeat) => repeat(options.onProgress) }: ExecutionOptions,
): RunDetails {
  const { trace, events, digest, decisions, cutOffEvent } = details;
  if (trace === undefined || (trace.firstEvent === 0 && events <= trace.lastEvent)) return details;
  // `translateAt` is stateful and cannot be reused, so replay the recorded decisions, which already include its effect.
  const { schedule } = (translateAt && decisions) ?? options;
  let latest: Trace | undefined;
  let hasFailed = false;
  const repeatAround = (focusEvent: number) => {
    if (hasFailed || (latest !== undefined && covers(latest, focusEvent))) return latest;
    latest = undefined;
    latest = superviseRepetition((onProgress) => {
      const repeated = observe({ ...options, schedule, cutOffEvent, onProgress }, digest, {
        keepsTrace: true,
        focusEvent,
      });
      return repeated.details?.trace;
    });
    hasFailed = latest === undefined;
    return latest;
  };
  return { ...details, trace: { ...trace, repeatAround } };
}

const notShown = placeholder(
  'not shown: the run differs if state() is called. state() must terminate and have no side effects',
);

/**
 * Adds the `state()` of each process to the trace. `state()` is user code, which may modify its process or never return,
 * so the run that decides the verdict never calls it. This costs a repetition, unless no process has a `state()`.
 */
export function withStates(options: RunOptions, details: RunDetails, repetition: ExecutionOptions = {}): RunDetails {
  const { hasStates, digest, end, cutOffEvent, trace } = details;
  const observers = { ...repetition, keepsTrace: true, recordsStates: true, recordsSources: true };
  const { outcome, details: repeated } = observe({ ...options, cutOffEvent }, digest, observers);
  if (outcome === 'cut-off' && cutOffEvent !== undefined) return details;
  if (repeated?.end === (cutOffEvent === undefined ? end : 'cut-off')) return { ...details, trace: repeated.trace };
  if (!hasStates) return details;
  return { ...details, trace: trace && { ...trace, entries: trace.entries.flatMap(withNoticeAfterBoot) } };
}

function withNoticeAfterBoot(entry: TraceEntry): readonly TraceEntry[] {
  return entry.what === 'boot' ? [entry, { ...entry, what: 'state', detail: notShown }] : [entry];
}
