/**
 * The result of an exploration as text: the batch of each test case, the failures, the coverage points that were
 * reached, the self-check and the mutation check.
 */

import type { RunResult } from '../run/index.ts';
import type { ExplorationResults, RecordedFailure, RunWithoutResult, TestCase } from '../search/results.ts';
import type { ExplorationSummary, FoundFailure } from '../search/summary.ts';
import { type CommandCall, commandLine, pathInFolder } from './command.ts';
import { type Colors, formatCount, pluralize, shortDuration } from './format.ts';
import { explorationTiming } from './json.ts';
import { batchText, batchWidths, protocolLabel, verdictLabel } from './run-text.ts';
import { faultsSection, formatCounts, section, sumCounts, wrapItems } from './sections.ts';
import { slownessLines } from './slowness.ts';
import { counterexampleSection, failureTitle, violationLines } from './violation.ts';

export interface ExplorationTextOptions {
  readonly colors: Colors;
  /** The folder of failure files. */
  readonly out: string;
  /** Names of failure files that could not be written. */
  readonly unwritten: ReadonlySet<string>;
}

/** Longer lists of names are shortened. */
const maxNames = 24;

/** Without a final line end. */
export function explorationText(exploration: ExplorationSummary, options: ExplorationTextOptions): string {
  const { batches, failures } = exploration;
  const widths = batchWidths(batches.map(({ batch }) => ({ ...batch, seeds: batch.runs.map(({ seed }) => seed) })));
  for (const { batch } of batches) widths[1] = Math.max(widths[1]!, verdictLabel(batch).length);
  const lines = batches.map(({ batch, testCase }) => {
    const rerun = ({ seed }: RunResult) => rerunOf(testCase, seed);
    // `headline` prints only the verdict. `line` adds the violations, if the test case expects another verdict.
    const detail = testCase.isRegression ? 'line' : 'headline';
    return batchText(batch, { colors: options.colors, widths, detail, rerun });
  });
  for (const failure of failures) if (failure.isShown) lines.push('', ...failureLines(failure, options));
  return [...lines, ...(lines.length === 0 ? [] : ['']), ...summaryLines(exploration, options.colors)].join('\n');
}

/** The first failure of a kind, printed when it is found. `name` is that of its file. */
export function foundText(
  { seed, cell, report }: RecordedFailure,
  testCase: TestCase,
  name: string,
  options: ExplorationTextOptions,
): string {
  const { colors } = options;
  return [
    `${colors.strong(testCase.name)}  ${cell?.row ?? protocolLabel(testCase)}  seed ${seed}`,
    '',
    ...violationLines(report, colors),
    ...section('repeat', [commandLine(repetitionOf(testCase, seed, name, options))], colors.strong),
    '',
  ].join('\n');
}

/** For a report that nobody has watched while it was made. */
export function foundTexts({ failures }: ExplorationSummary, options: ExplorationTextOptions): string[] {
  return failures.flatMap(({ isShown, testCase, file }) =>
    isShown ? foundText(file.recorded, testCase, file.name, options) : [],
  );
}

/** The call that repeats a failure: from its file, if that was written. */
function repetitionOf(
  testCase: TestCase,
  seed: string,
  name: string,
  { out, unwritten }: ExplorationTextOptions,
): CommandCall {
  return unwritten.has(name) ? rerunOf(testCase, seed) : { command: 'replay', file: pathInFolder(out, name) };
}

/** The call that repeats a run. */
function rerunOf({ file, protocolSpecifier, sets, mutant, isRegression }: TestCase, seed: string): CommandCall {
  if (isRegression) return { command: 'replay', file };
  const options = { seed, protocol: protocolSpecifier ?? undefined, mutant: mutant ?? undefined, set: sets };
  return { command: 'run', file, options };
}

/** What a shown failure needs. Its timeline was printed when it was found. */
function failureLines(
  { testCase, report, seed, seeds, file }: FoundFailure,
  options: ExplorationTextOptions,
): string[] {
  const { colors } = options;
  const { failure } = file.recorded;
  const all = `${pluralize(seeds.length, 'seed')} (${seeds.slice(0, 5).join(', ')}${seeds.length > 5 ? ', …' : ''})`;
  const call = repetitionOf(testCase, seed, file.name, options);
  const canShrink = call.command === 'replay' && failure.counterexample?.isMinimal !== true;
  return [
    `${colors.strong(testCase.name)}  ${failureTitle(report)}  fails with ${all}`,
    ...counterexampleSection(failure, colors),
    ...section('repeat', [commandLine(call)], colors.strong),
    ...section('shrink', canShrink ? [commandLine({ ...call, command: 'shrink' })] : [], colors.strong),
  ];
}

/** For programs under `chaos`, a seed's number decides its classes of faults, so a search skips some numbers. */
function skippedSeedsLines({ runs, testCases: [testCase, ...others], shard, ended }: ExplorationResults): string[] {
  if (!testCase?.faultClasses || others.length > 0 || (shard?.of ?? 1) > 1 || ended !== 'done') return [];
  const seeds = runs.map(({ result }) => Number(result.seed)).sort((a, b) => a - b);
  const [first = 0, last = 0] = [seeds[0], seeds.at(-1)];
  return last - first >= seeds.length
    ? [
        `${formatCount(seeds.length)} of the seeds ${first} to ${last}: each seed has its own fault classes, and excluded or red ones are skipped`,
      ]
    : [];
}

function summaryLines(exploration: ExplorationSummary, colors: Colors): string[] {
  const { results, coverage, batches } = exploration;
  const { runs, testCases, runsWithoutResult, runsCutOff, runsNotStarted, shard, seeds, wantsCoverage, ended } =
    results;
  const { wallMs, workers, runsPerS, eventsPerS } = explorationTiming(exploration);
  const virtualUs = runs.reduce((total, { result }) => total + result.virtualUs, 0);
  const events = runs.reduce((total, { result }) => total + result.events, 0);
  const seedsEach = wantsCoverage || ended !== 'done' || batches.length < 2 ? undefined : seeds;
  const explored = [
    `${pluralize(runs.length, 'run')} of ${pluralize(batches.length, 'scenario')}${describeSeedsPerScenario(seedsEach, shard)}`,
    `${shortDuration(virtualUs)} of virtual time, ${pluralize(events, 'event')}`,
    ...skippedSeedsLines(results),
  ];
  const runsMs = runs.reduce((total, { result }) => total + result.wallMs, 0);
  const speed = [
    `${runsPerS < 0.1 ? '' : `${formatCount(runsPerS)} runs and `}${formatCount(eventsPerS)} events per second`,
    workers === 0 ? 'in one thread' : `by ${pluralize(workers, 'worker')}`,
    `in ${shortDuration(wallMs * 1000)}${runsMs > wallMs ? ` (the runs add up to ${shortDuration(runsMs * 1000)})` : ''}`,
  ];
  const { protocols, scenarios } = coverage;
  const reached = sumCounts(protocols.map((one) => one.reached));
  const never = [
    ...protocols.flatMap((one) => neverLines(`${one.protocol}:`, one.never)),
    ...scenarios.flatMap((one) => neverLines(`${testCases[one.testCase]?.name} expects`, one.never)),
  ];
  const runsWithoutTable = batches.flatMap(({ batch, testCase }) => (testCase.faultClasses === null ? batch.runs : []));
  const linesOfRun = ({ testCase, seed, why, output = [], spent }: RunWithoutResult) => [
    `${testCases[testCase]?.name} seed ${seed}: ${why}`,
    ...slownessLines(spent === undefined ? [] : [spent]).map((line) => `  ${line}`),
    ...output.flatMap(({ node, lines }) => [`  last output of ${node}:`, ...lines.map((line) => `    ${line}`)]),
  ];
  return [
    ...section('explored', explored, colors.strong),
    ...section('speed', [speed.join(', ')], colors.strong),
    ...faultsSection(
      runs.map(({ result }) => result),
      colors,
    ),
    ...section('slow', slownessLines(runsWithoutTable), colors.warn),
    ...section('latency', latencyLines(exploration), colors.strong),
    ...section('sometimes', wrapItems(formatCounts(reached)), colors.strong),
    ...section('never', never, colors.warn),
    ...section('self-check', selfCheckSummary(batches), colors.strong),
    ...section('mutant', mutationCheckLines(exploration), colors.strong),
    ...section(
      'time is up',
      [
        ...runsCutOff.flatMap(linesOfRun),
        ...(runsNotStarted === 0
          ? []
          : [`${pluralize(runsNotStarted, 'run was', 'runs were')} not started; raise --for`]),
      ],
      colors.warn,
    ),
    ...section('no result', runsWithoutResult.flatMap(linesOfRun), colors.bad),
  ];
}

const maxSlowestRuns = 3;

/** Several are listed, because a client that was offline for minutes would hide an outage of the servers. */
function latencyLines({ slowestRuns, batches }: ExplorationSummary): string[] {
  const items = slowestRuns.slice(0, maxSlowestRuns).map(({ testCase, row, result: { latencyUs, seed } }) => {
    const source = [batches.length > 1 && testCase.name, row, `seed ${seed}`].filter(Boolean).join(', ');
    return `${shortDuration(latencyUs.max)} (${source})`;
  });
  return wrapItems(items.map((item, nth) => (nth === 0 ? `up to ${item}` : item)));
}

function neverLines(prefix: string, names: readonly string[]): string[] {
  const rest = names.length > maxNames ? [`and ${names.length - maxNames} more`] : [];
  return wrapItems([...names.slice(0, maxNames), ...rest].map((name, nth) => (nth === 0 ? `${prefix} ${name}` : name)));
}

function describeSeedsPerScenario(seeds: number | undefined, shard: ExplorationSummary['results']['shard']): string {
  const each = seeds === undefined ? '' : `, with ${pluralize(seeds, 'seed')} each`;
  return shard === undefined ? each : `${each}: shard ${shard.index} of ${shard.of}`;
}

function selfCheckSummary(batches: ExplorationSummary['batches']): string[] {
  const checks = batches.flatMap(({ batch }) => batch.selfChecks);
  if (checks.length === 0) return [];
  const divergedCount = checks.filter(({ divergence }) => divergence !== undefined).length;
  const outcome = divergedCount === 0 ? 'with the same result' : `and ${formatCount(divergedCount)} of them differed`;
  return [`${pluralize(checks.length, 'run was', 'runs were')} repeated, ${outcome}`];
}

function mutationCheckLines({ results: { mutationChecks, shard, runs, testCases } }: ExplorationSummary): string[] {
  if (shard !== undefined && shard.index !== 1) return ['runs with shard 1'];
  const isMissed = mutationChecks.some(({ mutant, isCaught }) => mutant !== null && !isCaught);
  const isUnexplored = isMissed && runs.every(({ testCase }) => testCases[testCase]?.isRegression === true);
  const lines = mutationChecks.flatMap(({ protocol, mutant, scenario, seed, isCaught, description }) => {
    if (mutant === null) return [];
    return `${protocol}+${mutant} ${isCaught ? 'was' : 'was NOT'} caught in ${scenario} with seed ${seed}: ${description}`;
  });
  return isUnexplored
    ? [...lines, 'no seed was run, because checks that miss a known bug would miss others too']
    : lines;
}
