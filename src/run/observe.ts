/**
 * Repeats a run in order to watch more of it: its trace around a finding, the states of its processes, and its source
 * lines. A repetition counts only if it equals the original run.
 */
import { platform } from '../base/platform/index.ts';
import { placeholder, type TraceEntry } from '../simulator/index.ts';
import { type RunDetails, traceOf } from './details.ts';
import { type Focus, isLong, keyOfFocus } from './focus.ts';
import type { RunOptions } from './options.ts';
import { type FinishedRun, runCase } from './run.ts';
import type { Trace } from './trace.ts';

/** `cut-off`: a limit of wall time or memory has ended the repetition early, as on a busy machine. */
type Outcome = 'same' | 'different' | 'cut-off';

type Repetition =
  | { readonly outcome: 'same'; readonly run: FinishedRun }
  | { readonly outcome: 'different' | 'cut-off'; readonly run?: undefined };

/** Compares a repetition with the original run. */
type IsSame = (repeated: RunDetails) => boolean;

/** Repeats a run, and compares it with the `digest` of the original run. */
export function outcomeOfRepetition(options: RunOptions, digest: string): Outcome {
  const { details } = runCase(silenced(options), 'unjudged');
  return details.digest === digest ? 'same' : outcomeOfDifferent(details);
}

/** Has at most one run, and only as long as its case exists. */
let latest = new WeakMap<RunOptions['case'], { readonly options: RunOptions; readonly run: FinishedRun }>();

/** The latest `describingRun` of this thread, if it had these inputs. A picture of its finding then needs no run. */
export function latestDescribedRun({ system, case: given, stopsAt, cutOffEvent }: RunOptions): FinishedRun | undefined {
  const { options, run } = latest.get(given) ?? {};
  const hasSameEnd = options?.cutOffEvent === cutOffEvent && options?.stopsAt?.check === stopsAt?.check;
  return options?.system === system && hasSameEnd ? run : undefined;
}

/**
 * Repeats a run with the `state()` of each process and with source lines. Both may change the run: `state()` is user
 * code, and a program with V8's own promise hooks sees further promises. So a difference counts only if a second
 * repetition without them differs too.
 */
export function describingRun(options: RunOptions, isSame: IsSame): Repetition {
  latest = new WeakMap();
  const isLongRun = options.focuses?.some(({ runEvents }) => isLong(runEvents, options.system.code.cost));
  // Otherwise the heap grows on top of the original run's garbage: with 10,000 clients to 1,000 MB instead of 680.
  if (isLongRun) platform.heap?.collectGarbage();
  const repetition = repeatWithRecords({ ...silenced(options), keepsTrace: true }, isSame);
  if (repetition.outcome === 'same') latest.set(options.case, { options, run: repetition.run });
  return repetition;
}

function repeatWithRecords(options: RunOptions, isSame: IsSame): Repetition {
  const described = runCase({ ...options, describes: true });
  if (isSame(described.details)) return { outcome: 'same', run: described };
  const outcome = outcomeOfDifferent(described.details);
  if (!(described.details.hasStates || options.system.code.hasSources)) return { outcome };
  const plain = runCase(options);
  const { details } = plain;
  if (!isSame(details)) return { outcome: outcomeOfDifferent(details) };
  const traces = details.traces.map((trace) => {
    const entries = details.hasStates ? trace.entries.flatMap(withNoticeAfterBoot) : trace.entries;
    return { ...trace, entries, differsIfRecorded: outcome === 'different' };
  });
  return { outcome: 'same', run: { ...plain, details: { ...details, trace: traces[0], traces } } };
}

/**
 * Gives a finished run the traces that describe these findings. This costs a repetition of the whole run, unless its
 * own traces lack nothing.
 */
export function withDescribingTrace(
  options: RunOptions,
  details: RunDetails,
  ...focuses: readonly Focus[]
): RunDetails {
  const { trace, digest, end, cutOffEvent } = details;
  const hasRecords = trace !== undefined && (!trace.lacksRecords || trace.differsIfRecorded);
  if (hasRecords && focuses.every((focus) => hasTraceFor(focus, details, options))) return details;
  const expectedEnd = cutOffEvent === undefined ? end : 'cut-off';
  const isSame = (repeated: RunDetails) => repeated.digest === digest && repeated.end === expectedEnd;
  const { outcome, run } = describingRun({ ...options, cutOffEvent, focuses }, isSame);
  if (run !== undefined) return { ...details, trace: run.details.trace, traces: run.details.traces };
  if (outcome === 'cut-off') return details;
  const traces = (trace === undefined ? [emptyTrace] : details.traces).map((each) => ({
    ...each,
    differsIfRepeated: true,
  }));
  return { ...details, trace: traces[0], traces };
}

const emptyTrace: Trace = { entries: [], firstEvent: 0, lastEvent: 0, nodes: [] };

function hasTraceFor(focus: Focus, details: RunDetails, { system }: RunOptions): boolean {
  const trace = traceOf(details, focus);
  const isWhole =
    trace.firstEvent === 0 && details.events <= trace.lastEvent && !isLong(details.events, system.code.cost);
  return isWhole || trace.focusKey === keyOfFocus(focus);
}

function silenced(options: RunOptions): RunOptions {
  return { ...options, tracer: undefined, onMilestone: undefined, mayBeCutOff: false };
}

function outcomeOfDifferent({ end }: RunDetails): 'different' | 'cut-off' {
  return ['memory', 'resources', 'event-timeout'].includes(end) ? 'cut-off' : 'different';
}

const notShown = placeholder(
  'not shown: the run differs if state() is called. state() must terminate and have no side effects',
);

function withNoticeAfterBoot(entry: TraceEntry): readonly TraceEntry[] {
  return entry.what === 'boot' ? [entry, { ...entry, what: 'state', detail: notShown }] : [entry];
}
