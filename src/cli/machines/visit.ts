/**
 * Finds the run, the node and the point at which to stop the run, for `replay --exec`, `--copy` and `--screens`. The
 * run is first executed to its end, because a code change may have moved the violation or the end of the run.
 */
import { InputError } from '../../api/inputs.ts';
import { defined } from '../../base/assert.ts';
import type { Finding } from '../../judge/index.ts';
import { formatTimestamp } from '../../report/format.ts';
import {
  type FinishedRun,
  findingToShow,
  type LiveRun,
  type RunDetails,
  type RunOptions,
  runCase,
  withRecordedExit,
} from '../../run/index.ts';
import type { StopPoint } from '../../run/stop-point.ts';
import { didYouMean } from '../../scenario/values/wording.ts';
import { compressCheckpoints, divergenceWindowOf, eventCount, type Failure } from '../../search/failures/failure.ts';
import { eventKinds, type SimNode, type Simulator, type TraceEntry } from '../../simulator/index.ts';
import { differenceText, listNames, type OpenedRun, openRun, type RunChoice } from '../open-run.ts';
import type { OptionValues } from '../options.ts';
import type { Terminal } from '../terminal.ts';

export const machineOptions = {
  exec: {
    value: 'node command',
    isList: true,
    help: "run a command on a machine and print its output, for example --exec db 'redis-cli xrange room - +'",
  },
  copy: {
    value: 'node:path destination...',
    isList: true,
    help: 'copy a file or folder from a machine, even if it is down, for example --copy db:/data out',
  },
} as const;

export type MachineRequest = OptionValues<typeof machineOptions> & RunChoice;

export interface MachineVisit {
  readonly options: RunOptions;
  readonly node: Pick<SimNode, 'id' | 'name'>;
  readonly stopPoint: StopPoint;
  /** The stop point in words: `at 1.500000s`. */
  readonly when: string;
  /** The starts, ends, pauses and resumptions of the node's process in the whole run. */
  readonly history: readonly TraceEntry[];
}

interface Target {
  /** The command-line flag to name in error messages. */
  readonly flag: string;
  readonly name: string;
  /** Where to stop the run. Default: at the violation, or else at the end of the run. */
  readonly until: StopPoint | undefined;
  /** Validates the selected node before the run's first event. @throws InputError if the node is unsuitable. */
  readonly checkNode?: (node: SimNode) => void;
}

/** @throws InputError if the run, the node or the stop point does not exist. */
export function planVisit(given: string, request: MachineRequest, target: Target, terminal: Terminal): MachineVisit {
  const opened = openRun(given, request);
  terminal.progress(`${given}  replaying`);
  const history: TraceEntry[] = [];
  const onEntry = (entry: TraceEntry) => {
    const { what } = entry;
    if (eventKinds[what].endsProcess || ['boot', 'exit-reason', 'pause', 'resume'].includes(what)) history.push(entry);
  };
  let found: MachineVisit['node'] | undefined;
  const onStart = ({ simulator }: LiveRun) => {
    const node = findNode(simulator, target);
    found = { id: node.id, name: node.name };
    target.checkNode?.(node);
  };
  const { stopPoint } = planStopPoint(opened, target.until, terminal, { onEntry, onStart });
  const when = 'atUs' in stopPoint ? `at ${formatTimestamp(stopPoint.atUs)}` : `at event ${stopPoint.event}`;
  const node = defined(found, 'the node of the visit');
  return { options: opened.options, node, stopPoint, when, history: history.filter((entry) => entry.node === node.id) };
}

/**
 * Executes the run to its end, and returns the stop point. Warns if the run differs from the recording before that
 * point. @throws InputError if the run ends before `until`.
 */
export function planStopPoint(
  { prepared, failure, options, withErrors }: OpenedRun,
  until: StopPoint | undefined,
  terminal: Terminal,
  { onEntry, onStart }: Pick<RunOptions, 'onStart'> & { readonly onEntry?: (entry: TraceEntry) => void } = {},
): FinishedRun & { readonly stopPoint: StopPoint; readonly violation: Finding | undefined } {
  let eventsUntil = 0;
  const record = (entry: TraceEntry) => {
    onEntry?.(entry);
    if (until && 'atUs' in until && entry.atUs <= until.atUs) eventsUntil = entry.event;
  };
  const finished = withErrors(() => runCase({ ...options, tracer: { record }, checkpoints: { every: 1 }, onStart }));
  const { result, details } = withRecordedExit(finished, failure?.finding);
  const violation = findingToShow(result, failure?.finding);
  const stopPoint = until ?? { event: violation?.event ?? result.events };
  if (until !== undefined) requireWithinRun(stopPoint, details);
  const isEnd = until === undefined && violation === undefined;
  if (failure && equalEvents(failure, details) < ('event' in stopPoint ? stopPoint.event : eventsUntil)) {
    const ending = isEnd ? '; the replay has no violation, so it stops at the end of the run' : '';
    terminal.log(`${differenceText(failure, prepared)}${ending}`);
  }
  return { ...finished, stopPoint, violation };
}

/** Finds the machine for a name: that of a node, of a program with a single instance, or of a virtual user. */
function findNode({ nodes, participants }: Simulator, { flag, name }: Target): SimNode {
  const instances = participants.filter(({ spec }) => spec.program?.name === name);
  const node = nodes.find((each) => each?.name === name) ?? (instances.length === 1 ? instances[0] : undefined);
  if (node !== undefined) return node.runsOn;
  if (instances.length > 1) {
    const remedy = `name one of ${listNames(instances.map((instance) => instance.name))}`;
    throw InputError.of(flag, `${name} has ${instances.length} instances`, remedy);
  }
  const names = participants.map((each) => each.name);
  const message = `this run has no node ${JSON.stringify(name)}${didYouMean(name, names)}`;
  throw InputError.of(flag, message, `its nodes are ${listNames(names)}`);
}

function requireWithinRun(stopPoint: StopPoint, { events, virtualUs }: RunDetails): void {
  if ('event' in stopPoint && stopPoint.event === 0) throw InputError.of('--until', 'events count from 1');
  if ('event' in stopPoint ? stopPoint.event <= events : stopPoint.atUs <= virtualUs) return;
  const message = `the run ends before the requested point, at ${formatTimestamp(virtualUs)} and event ${events}`;
  throw InputError.of('--until', message, 'give an earlier time or event, or leave the option out');
}

/** Returns how many events at the start of the run are known to match the recording. */
function equalEvents({ digest, checkpoints: recorded }: Failure, details: RunDetails): number {
  if (digest === undefined || digest === details.digest) return Number.POSITIVE_INFINITY;
  if (recorded === undefined) return 0;
  const replayed = compressCheckpoints(details.checkpoints);
  return divergenceWindowOf(recorded, replayed)?.after ?? Math.min(eventCount(recorded), eventCount(replayed));
}
