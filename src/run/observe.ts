/**
 * Repeats a run in order to watch more of it: its trace around a finding, the states of its processes, and its source
 * lines. A repetition counts only if it equals the original run.
 */
import { placeholder, type TraceEntry } from '../simulator/index.ts';
import { detailsOf, type RunDetails } from './details.ts';
import { execute } from './execution.ts';
import type { ExecutionOptions, RunOptions } from './options.ts';
import { covers } from './trace.ts';

/** `cut-off`: a limit of wall time or memory has ended the repetition early, as on a busy machine. */
type Repetition =
  | { readonly outcome: 'same'; readonly details: RunDetails }
  | { readonly outcome: 'different' | 'cut-off'; readonly details?: undefined };

/** Compares a repetition with the original run. */
type IsSame = (repeated: RunDetails) => boolean;

/** Repeats the run that `options` gave, with these observers. `digest` is that of the original run. */
export function observe(options: RunOptions, digest: string, observers: ExecutionOptions): Repetition {
  return compared(repeat(options, observers), (repeated) => repeated.digest === digest);
}

/**
 * Repeats a run with the `state()` of each process and with source lines. Both may change the run: `state()` is user
 * code, and a program with V8's own promise hooks sees further promises. So a difference counts only if a second
 * repetition without them differs too.
 */
export function describingRun(options: RunOptions, isSame: IsSame, settings: ExecutionOptions): Repetition {
  const plain = { ...settings, keepsTrace: true };
  const described = repeat(options, { ...plain, describes: true });
  const first = compared(described, isSame);
  if (first.outcome === 'same' || !(described.hasStates || options.system.code.hasSources)) return first;
  const second = compared(repeat(options, plain), isSame);
  if (second.details?.trace === undefined) return second;
  const { trace, hasStates } = second.details;
  const entries = hasStates ? trace.entries.flatMap(withNoticeAfterBoot) : trace.entries;
  const differsIfRecorded = first.outcome === 'different';
  return { outcome: 'same', details: { ...second.details, trace: { ...trace, entries, differsIfRecorded } } };
}

/**
 * Gives a finished run the trace that describes its finding at `focusEvent`. This costs a repetition of the whole run,
 * unless its own trace lacks nothing.
 */
export function withDescribingTrace(options: RunOptions, details: RunDetails, focusEvent = 0): RunDetails {
  const { trace, digest, end, cutOffEvent } = details;
  if (trace !== undefined && covers(trace, focusEvent) && !trace.lacksRecords) return details;
  const expectedEnd = cutOffEvent === undefined ? end : 'cut-off';
  const isSame = (repeated: RunDetails) => repeated.digest === digest && repeated.end === expectedEnd;
  const repetition = describingRun({ ...options, cutOffEvent }, isSame, { focusEvent });
  return { ...details, trace: repetition.details?.trace ?? trace };
}

function repeat(options: RunOptions, observers: ExecutionOptions): RunDetails {
  const silent = { ...options, onMilestone: undefined, mayBeCutOff: false };
  return detailsOf(execute(silent, observers), observers);
}

function compared(details: RunDetails, isSame: IsSame): Repetition {
  if (isSame(details)) return { outcome: 'same', details };
  return { outcome: ['memory', 'resources', 'event-timeout'].includes(details.end) ? 'cut-off' : 'different' };
}

const notShown = placeholder(
  'not shown: the run differs if state() is called. state() must terminate and have no side effects',
);

function withNoticeAfterBoot(entry: TraceEntry): readonly TraceEntry[] {
  return entry.what === 'boot' ? [entry, { ...entry, what: 'state', detail: notShown }] : [entry];
}
