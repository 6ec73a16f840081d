/**
 * Adds the `state()` of each process to a trace. `state()` is user code, which may modify its process or never return,
 * so the run that decides the verdict never calls it. A rerun calls it, and its trace is used only if the digest is
 * unchanged.
 */
import { placeholder, type TraceEntry } from '../simulator/index.ts';
import type { RunDetails } from './details.ts';
import type { ExecutionOptions, RunOptions } from './options.ts';
import { runUnjudged } from './run.ts';

const notShown = placeholder(
  'not shown: the run differs if state() is called. state() must terminate and have no side effects',
);

/**
 * Use this only for runs whose trace people will read. It costs one more execution, unless no process has a `state()`.
 */
export function withStates(options: RunOptions, details: RunDetails, repetition: ExecutionOptions = {}): RunDetails {
  const { hasStates, keepGoing, digest, end, trace } = details;
  if (!hasStates) return details;
  const repeated = runUnjudged({ ...options, keepGoing }, { ...repetition, keepsTrace: true, recordsStates: true });
  if (repeated.digest === digest && repeated.end === end) return { ...details, trace: repeated.trace };
  return { ...details, trace: trace && { ...trace, entries: trace.entries.flatMap(withNoticeAfterBoot) } };
}

function withNoticeAfterBoot(entry: TraceEntry): readonly TraceEntry[] {
  return entry.what === 'boot' ? [entry, { ...entry, what: 'state', detail: notShown }] : [entry];
}
