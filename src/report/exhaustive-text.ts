/** The result of `tutti explore --exhaustive`, as text and as JSON. */

import type { Replay } from '../failures/replay.ts';
import type { Judgement } from '../judge/index.ts';
import type { ModelPlan } from '../scenario/model.ts';
import type { SearchResult } from '../search/search-exhaustively.ts';
import { type CommandCall, commandLine } from './command.ts';
import { sentencesOf } from './finding.ts';
import { type Colors, formatCount, pluralize, shortDuration } from './format.ts';
import { counterexampleJson, reportOf } from './json.ts';
import type { ErrorJson, Report } from './json-schema.ts';
import { modelText } from './model-text.ts';
import { counterexampleText } from './run-text.ts';
import { section } from './sections.ts';
import { questionLines, verdictText } from './verdict.ts';

export interface ExhaustiveReport extends Judgement {
  readonly result: SearchResult;
  readonly scenario: string;
  readonly protocol: string;
  readonly mutant: string | null;
  readonly model: ModelPlan;
  /** The maximum number of deviations from the default event order in one run. */
  readonly deviations: number;
  readonly notes: readonly string[];
  readonly found: readonly { readonly replay: Replay; readonly file: string }[];
  readonly wallMs: number;
  readonly workers: number;
}

/** Formats the result of an exhaustive search. `command` is printed as the way to repeat the search. */
export function exhaustiveText(search: ExhaustiveReport, colors: Colors, command: CommandCall): string {
  const { result, scenario, found, notes, wallMs, workers } = search;
  const { runs, states, hasMoreStates } = result;
  const { runsPerS, eventsPerS } = searchTiming(search);
  const protocolLabel = search.mutant === null ? search.protocol : `${search.protocol}+${search.mutant}`;
  const ofEach = runs.map((count, deviations) => `${formatCount(count)} with ${describeDeviations(deviations)}`);
  const by = workers === 0 ? 'in one thread' : `by ${pluralize(workers, 'worker')}`;
  const speed = `${formatCount(runsPerS)} runs and ${formatCount(eventsPerS)} events per second`;
  const headline = [verdictText(search, colors), colors.strong(scenario), protocolLabel].join('  ');
  return [
    ...found.flatMap(({ replay, file }) => [counterexampleText(replay, { colors, file }), '']),
    headline,
    ...questionLines(search, colors),
    '',
    ...section('model', [modelText(search)], colors.strong),
    ...section('searched', [`${pluralize(totalRuns(result), 'run')}: ${ofEach.join(', ')}`], colors.strong),
    ...section('states', [`${hasMoreStates ? 'more than ' : ''}${formatCount(states)} distinct ones`], colors.strong),
    ...section('bound', describeBound(search), result.isComplete ? colors.strong : colors.warn),
    ...section('speed', [`${speed}, ${by}, in ${shortDuration(wallMs * 1000)}`], colors.strong),
    ...section('note', notes, colors.warn),
    ...section('repeat', found.length > 0 ? [] : [commandLine(command)], colors.strong),
  ].join('\n');
}

/** Builds the JSON report, in the same format as other commands. Its `runs` contains only the failed runs. */
export function exhaustiveJson(
  search: ExhaustiveReport,
  outcome: { readonly toolVersion: string; readonly exitCode: number; readonly errors: readonly ErrorJson[] },
): Report {
  const { result, scenario, protocol, mutant, deviations, found } = search;
  const { runs, states, hasMoreStates, isComplete, isInterrupted } = result;
  const suite = { scenario, protocol, mutant };
  const report = reportOf({
    ...outcome,
    judgement: search,
    interrupted: isInterrupted,
    batches: [],
    runs: found.map(({ replay }) => replay.result),
  });
  return {
    ...report,
    failures: found.map(({ replay: { failure }, file }, index) => {
      const { key } = failure.violation;
      return {
        ...suite,
        number: index + 1,
        key,
        faults: failure.faults ?? null,
        ...sentencesOf(failure.violation),
        // The run has no seed. Every random choice has its default value, except those that the search changed on
        // purpose.
        seed: 'defaults',
        planned: [],
        tests: [],
        seeds: ['defaults'],
        needsOthers: false,
        onlyAlone: [],
        file,
        furtherFiles: [],
        counterexample: counterexampleJson(failure.counterexample),
      };
    }),
    search: { ...suite, deviations, runs: [...runs], states, hasMoreStates, isComplete },
    measured: searchTiming(search),
  };
}

function searchTiming({ result, wallMs, workers }: ExhaustiveReport): NonNullable<Report['measured']> {
  const perS = (count: number) => Math.round((count * 1000) / Math.max(1, wallMs));
  return {
    wallMs: Math.round(wallMs),
    workers,
    runsPerS: perS(totalRuns(result)),
    eventsPerS: perS(result.events),
  };
}

function describeBound({ result, deviations, found, verdict }: ExhaustiveReport): readonly string[] {
  const bound = deviations === 0 ? 'no deviation' : `at most ${describeDeviations(deviations)}`;
  if (result.isComplete)
    return [`completed: ${bound}${found.length === 0 && verdict === 'passed' ? ', and everything passes' : ''}`];
  if (result.isInterrupted) return [`not completed (${bound}): interrupted`];
  if (result.workerDeaths.length > 0) return [`not completed (${bound}): a worker died`];
  const fewer = result.runs.length - 2;
  const passed = fewer < 0 ? [] : [`with ${describeDeviations(fewer)} everything passes`];
  return [`not completed (${bound}): the search ended with the first failure`, ...passed];
}

function describeDeviations(deviations: number): string {
  return deviations === 0 ? 'no deviation' : pluralize(deviations, 'deviation');
}

function totalRuns({ runs }: SearchResult): number {
  return runs.reduce((sum, count) => sum + count, 0);
}
