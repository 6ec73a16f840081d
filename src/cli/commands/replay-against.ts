/**
 * `replay --against`: finds the first event at which two runs differ. A *side* is one of the two: a scenario with a
 * seed, a failure file (a failed run, saved for replay), or a trace file.
 */
import { InputError, withInputErrors } from '../../api/inputs.ts';
import { type Difference, differenceOf, LineComparison } from '../../failures/difference.ts';
import { replayOptionsOf } from '../../failures/replay.ts';
import { differenceText, runTitle, traceLine } from '../../report/index.ts';
import { execute } from '../../run/execution.ts';
import { describeEvent, nodeNamesOf, type RunOptions } from '../../run/index.ts';
import { kindOf } from '../../scenario/files/read.ts';
import { type PreparedScenario, runOptionsOf } from '../../scenario/loader/prepare.ts';
import { scheduleOfSeed, seedOf } from '../../simulator/random/index.ts';
import { ExitCode } from '../exit-codes.ts';
import { openFailure, parseScenarioAndSeed, planScenarios, withErrorsInFile } from '../inputs.ts';
import type { OptionValues, scenarioOptions } from '../options.ts';
import { type Terminal, toolVersion } from '../terminal.ts';
import { readTrace, type TraceReader } from '../trace-file.ts';

/** Each side names its own mutant (a variant of the protocol with a known bug). */
type SideOptions = OptionValues<Omit<typeof scenarioOptions, 'mutant'>>;

export type CompareRequest = SideOptions & { readonly json?: boolean };

export async function compareRuns(
  one: string,
  other: string,
  options: CompareRequest,
  terminal: Terminal,
): Promise<ExitCode> {
  const { json = false, ...sideOptions } = options;
  const a = await openSide(one, sideOptions);
  const b = await openSide(other, sideOptions);
  if (options.set !== undefined && a.kind !== 'run' && b.kind !== 'run') {
    throw InputError.of('--set', 'changes scenarios, and neither run is given as a scenario');
  }
  if (options.protocol !== undefined && a.kind === 'trace' && b.kind === 'trace') {
    throw InputError.of('--protocol', 'cannot change a trace');
  }
  terminal.progress(`${one}  ${other}`);
  const difference = compareSides(a, b);
  requireCompleteTrace(a, difference?.first);
  requireCompleteTrace(b, difference?.second);
  const exitCode = difference === undefined ? ExitCode.asExpected : ExitCode.notAsExpected;
  if (json) {
    const sideJson = ({ kind, given, description }: Side) => ({ kind, given, description });
    const summary = { toolVersion, asExpected: difference === undefined, exitCode, a: sideJson(a), b: sideJson(b) };
    terminal.print(JSON.stringify({ ...summary, difference: difference ?? null }, undefined, 2));
  } else {
    terminal.print(differenceText({ a, b, difference, colors: terminal.colors }));
  }
  return exitCode;
}

/**
 * @throws InputError if the trace ends too early, and no other difference comes first. `rest`: its lines from the first
 * difference on.
 */
function requireCompleteTrace(side: Side, rest: Difference['first'] = []): void {
  if (side.kind !== 'trace' || rest.length > 0 || !side.trace.isTruncated()) return;
  const message = 'this trace ends before its run did, and is the same as the other run up to there';
  throw InputError.of(side.given, message, 'write it again with run --trace');
}

function compareSides(a: Side, b: Side): Difference | undefined {
  // The run of a failure file ends at the violation, so the other run is compared up to there.
  const keepGoing = a.kind === 'failure' || b.kind === 'failure' ? { keepGoing: false } : {};
  if (a.kind === 'trace')
    return b.kind === 'trace' ? compareTraces(a, b) : swapSides(compareRunToTrace(b, a, keepGoing));
  if (b.kind === 'trace') return compareRunToTrace(a, b, keepGoing);
  const executed = (side: RunSide) => (executionOptions: Parameters<typeof execute>[1]) =>
    side.withInputErrors(() => execute({ ...side.options, ...keepGoing }, executionOptions));
  return differenceOf(executed(a), executed(b));
}

function compareTraces({ trace: one }: TraceSide, { trace: other }: TraceSide): Difference | undefined {
  const comparison = new LineComparison(one.parseLine, other);
  for (let next = one.lines.next(); next.done !== true; next = one.lines.next()) comparison.add(next.value);
  return comparison.end(false) ?? compareDigests(one.digest(), other.digest());
}

/** Makes the run, and compares the lines of its trace with the given trace. */
function compareRunToTrace(
  { kind, options, withInputErrors }: RunSide,
  { trace }: TraceSide,
  keepGoing: Pick<RunOptions, 'keepGoing'>,
): Difference | undefined {
  return withInputErrors(() => {
    const nodes = nodeNamesOf(options);
    const nameOf = (node: number) => nodes[node - 1] ?? 'the environment';
    const comparison = new LineComparison(trace.parseLine, trace);
    const tracer: RunOptions['tracer'] = {
      record: (entry) => comparison.add(traceLine(entry, nameOf, describeEvent)),
    };
    const { digest } = execute({ ...options, ...keepGoing }, { tracer }).simulator;
    const difference = comparison.end(kind === 'failure');
    return difference ?? compareDigests(digest.hex(), trace.digest());
  });
}

/**
 * For runs whose lines are equal: a difference may be hidden in long byte arrays, which traces shorten. The digest
 * (hash of the run) covers them. An incomplete trace has no digest.
 */
function compareDigests(one: string | undefined, other: string | undefined): Difference | undefined {
  if (one === other || one === undefined || other === undefined) return undefined;
  return { event: null, before: [], first: [], second: [], isHidden: true };
}

function swapSides(difference: Difference | undefined): Difference | undefined {
  return difference && { ...difference, first: difference.second, second: difference.first };
}

/** A run of a scenario or of a failure file. */
interface RunSide {
  readonly kind: 'run' | 'failure';
  /** The argument as the user typed it. */
  readonly given: string;
  /** Scenario, protocol and seed. */
  readonly description: string;
  readonly options: RunOptions;
  /** Runs the action, and throws an InputError if scenario and protocol do not fit each other. */
  withInputErrors<Value>(action: () => Value): Value;
}

interface TraceSide {
  readonly kind: 'trace';
  readonly given: string;
  readonly description: string;
  readonly trace: TraceReader;
}

type Side = RunSide | TraceSide;

/** @throws InputError if the argument is no run, failure file or trace, or cannot be run. */
async function openSide(given: string, options: SideOptions): Promise<Side> {
  const named = parseScenarioAndSeed(given);
  if (named !== undefined) return openScenarioSide(given, { ...options, ...named });
  const kind = kindOf(given);
  const trace = kind === 'file' || kind === 'special' ? readTrace(given) : undefined;
  if (trace !== undefined) {
    const { scenario, protocol, mutant = null, seed } = trace.header;
    return {
      kind: 'trace',
      given,
      description: `trace of ${runTitle({ scenario, protocol, mutant, seed })}`,
      trace,
    };
  }
  // A pipe can be read only once, so its content cannot be tried as a failure file.
  if (kind === 'special') throw InputError.of(given, 'this pipe contains no trace', 'only traces can be piped');
  const opened = openFailure(given, options.protocol);
  const { prepared, failure } = opened;
  const description = runTitle({ ...labelsOf(prepared), seed: seedOf(failure.schedule) });
  const run = replayOptionsOf(failure, prepared);
  return {
    kind: 'failure',
    given,
    description,
    options: run,
    withInputErrors: (action) => withErrorsInFile(opened, action),
  };
}

interface ScenarioSideOptions extends SideOptions {
  readonly file: string;
  readonly mutant: string | undefined;
  readonly seed: string | undefined;
}

async function openScenarioSide(
  given: string,
  { file, seed, mutant, protocol, set }: ScenarioSideOptions,
): Promise<Side> {
  const request = {
    ...(mutant !== undefined && { mutant }),
    ...(protocol !== undefined && { protocol }),
    ...(set !== undefined && { set }),
  };
  const [planned] = planScenarios([file], request).scenarios;
  if (planned === undefined) throw new Error(`${file} is not planned`);
  const { prepared } = planned;
  const chosen = seed ?? prepared.scenario.seed;
  return {
    kind: 'run',
    given,
    description: runTitle({ ...labelsOf(prepared), seed: chosen }),
    options: runOptionsOf(prepared, scheduleOfSeed(chosen)),
    withInputErrors: (action) => withInputErrors(prepared, action),
  };
}

function labelsOf({ scenario, protocol, mutant }: PreparedScenario) {
  return { scenario: scenario.name, protocol: protocol.name, mutant: mutant ?? null };
}
