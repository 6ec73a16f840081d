/** Builds the report that `--json` prints. */

import { type Judgement, judgementOf } from '../judge/index.ts';
import type { Batch, RunResult, SelfCheck } from '../run/index.ts';
import type { FoundFailure } from '../search/entries.ts';
import type { Counterexample } from '../search/failures/failure.ts';
import { entriesOf, stages } from '../search/plan-table.ts';
import type { RunWithoutResult } from '../search/results.ts';
import type { ExplorationSummary } from '../search/summary.ts';
import { checkedLines } from './checked-lines.ts';
import { entryRecordOf, type FailureFiles, pathsOf } from './entries.ts';
import { findingJson } from './finding-record.ts';
import type { ErrorJson, Report, SelfCheckJson } from './json-schema.ts';
import { sumCounts, sumOf, uniqueTexts } from './totals.ts';

export function reportOf(outcome: {
  readonly toolVersion: string;
  readonly judgement: Judgement;
  readonly exitCode: number;
  readonly interrupted: boolean;
  readonly errors: readonly ErrorJson[];
  readonly batches: readonly Batch[];
  /** Adds the data of each run. */
  readonly isVerbose?: boolean | undefined;
}): Report {
  const { toolVersion, judgement, exitCode, interrupted, errors, batches, isVerbose } = outcome;
  return {
    toolVersion,
    verdict: judgement.verdict,
    questions: judgement.questions,
    exitCode,
    interrupted,
    errors: [...errors],
    // Leave out `unit`, which only tells the text report whether to count "seeds" or "runs".
    scenarios: batches.map(({ runs, unit: _, selfChecks, ...rest }) => ({
      ...rest,
      checked: checkedLines(runs, false),
      exercised: {
        runs: runs.length,
        deliveries: sumOf(runs, ({ deliveries }) => deliveries),
        faults: Object.fromEntries([...sumCounts(runs.map(({ faults }) => faults))].sort()),
      },
      warnings: uniqueTexts(runs.flatMap(({ warnings }) => warnings)),
      selfChecks: selfChecks.map(selfCheckJson),
    })),
    ...(isVerbose && { runs: batches.flatMap((batch) => batch.runs).map(runJson) }),
  };
}

/** Formats one run as a line of JSON, without a trailing newline. */
export function runLine(result: RunResult): string {
  return JSON.stringify(runJson(result));
}

function runJson(result: RunResult): NonNullable<Report['runs']>[number] {
  // Destructuring removes these internal fields from the output.
  const { limit, unchecked, unmet, endedEarly, usage, failedGroups, ...shown } = result;
  const { crashes, backlogs, ...run } = shown;
  return {
    ...run,
    ...(crashes.length > 0 && { crashes: [...crashes] }),
    ...(backlogs.length > 0 && { backlogs }),
    tests: result.tests.map((each) => ({ ...each, faults: Object.fromEntries([...each.faults].sort()) })),
    wallMs: Math.round(result.wallMs),
    faults: Object.fromEntries([...result.faults].sort()),
    sometimes: Object.fromEntries([...result.sometimes].sort()),
  };
}

function selfCheckJson({ seed, divergence }: SelfCheck): SelfCheckJson {
  if (divergence === undefined) return { seed, divergence: null };
  const { event = null, first = null, second = null } = divergence.firstDifference ?? {};
  return { seed, divergence: { cause: divergence.cause, event, first, second } };
}

/**
 * The chunk size in characters. The report is written in chunks, because it may exceed Node's maximum string length.
 */
const chunkLength = 1 << 24;

/** Yields the report as indented JSON, in chunks of complete lines. The caller must add a newline after each chunk. */
export function reportChunks(report: Report): Generator<string> {
  return joinLines(reportLines(report));
}

function* reportLines({ runs, ...rest }: Report): Generator<string> {
  // JSON strings contain no raw newlines, so this text can only match the top-level `runs` key.
  const member = '\n  "runs": []';
  const withoutRuns = JSON.stringify({ ...rest, runs: runs && [] }, undefined, 2);
  const offset = withoutRuns.lastIndexOf(member);
  if (runs === undefined || runs.length === 0) yield withoutRuns;
  else {
    yield `${withoutRuns.slice(0, offset)}\n  "runs": [`;
    for (const [index, run] of runs.entries()) {
      const text = `    ${JSON.stringify(run, undefined, 2).replaceAll('\n', '\n    ')}`;
      yield index < runs.length - 1 ? `${text},` : text;
    }
    yield `  ]${withoutRuns.slice(offset + member.length)}`;
  }
}

/** Joins lines into chunks. */
export function* joinLines(lines: Iterable<string>): Generator<string> {
  let chunk: string[] = [];
  let length = 0;
  for (const line of lines) {
    chunk.push(line);
    length += line.length;
    if (length < chunkLength) continue;
    yield chunk.join('\n');
    chunk = [];
    length = 0;
  }
  if (chunk.length > 0) yield chunk.join('\n');
}

export interface ReportContext extends FailureFiles {
  readonly exitCode: number;
  readonly errors: readonly ErrorJson[];
  readonly isVerbose?: boolean | undefined;
}

export function explorationReport(exploration: ExplorationSummary, context: ReportContext): Report {
  const { exitCode, errors, isVerbose } = context;
  const { results, batches, failures, known, allowedExits, coverage } = exploration;
  const { toolVersion, ended, suites, runsWithoutResult, shard } = results;
  const scenarioFieldsOf = (suite: number) => {
    const { name = '', protocol = '', mutant = null } = suites[suite] ?? {};
    return { scenario: name, protocol, mutant };
  };
  const unfinishedJson = ({ suite, seed, planned = [], why }: RunWithoutResult) => {
    return { ...scenarioFieldsOf(suite), seed, planned, why };
  };
  const report = reportOf({
    toolVersion,
    judgement: exploration,
    exitCode,
    interrupted: ended === 'interrupted',
    errors,
    batches: batches.map(({ batch }) => batch),
    isVerbose,
  });
  return {
    ...report,
    failures: failures.map((failure) => failureJson(failure, context)),
    ...(allowedExits.length > 0 && { allowedExits: allowedExits.map((exit) => failureJson(exit, context)) }),
    ...(known.length > 0 && { known: known.map(({ suite, ...entry }) => ({ scenario: suite.name, ...entry })) }),
    plans: exploration.tables.map((table) => ({
      scenario: table.suite.name,
      tests: table.tests.map((test) => {
        const { name, row, program, stage, job, hasRun, rejected } = test;
        const failures = entriesOf(table, test).map(({ number }) => number);
        return { name, row, program, stage, job, hasRun, ...judgementOf(test), rejected, failures };
      }),
      sizes: Object.fromEntries(stages.map((stage) => [stage, table.totals?.[stage]?.count ?? 0])),
      omissions: table.omissions,
      randomRuns: table.randomRuns.length,
    })),
    coverage: {
      protocols: coverage.protocols.map(({ reached, never, ...names }) => {
        return { ...names, reached: Object.fromEntries([...reached].sort()), notReached: [...never] };
      }),
      scenarios: coverage.scenarios.map(({ suite, never }) => ({
        ...scenarioFieldsOf(suite),
        notReached: [...never],
      })),
    },
    runsWithoutResult: runsWithoutResult.map(unfinishedJson),
    runsCutOff: results.runsCutOff.map(unfinishedJson),
    runsNotStarted: results.runsNotStarted,
    shard: shard ?? null,
    measured: explorationTiming(exploration),
  };
}

function failureJson(found: FoundFailure, files: FailureFiles): NonNullable<Report['failures']>[number] {
  const { suite, number, faults, tests, seeds, file, furtherFiles } = found;
  const { seed, planned } = file.recorded;
  return {
    scenario: suite.name,
    protocol: suite.protocol,
    mutant: suite.mutant,
    number,
    ...findingJson(entryRecordOf(found, files)),
    faults,
    seed,
    planned,
    tests,
    seeds,
    file: pathsOf([file], files)[0] ?? null,
    furtherFiles: pathsOf(furtherFiles, files),
    counterexample: counterexampleJson(file.recorded.failure.counterexample),
  };
}

/** Returns the wall time and the speed of a search. The time includes shrinking. */
function explorationTiming({ results }: ExplorationSummary): NonNullable<Report['measured']> {
  const { timing, runs } = results;
  const events = runs.reduce((total, { result }) => total + result.events, 0);
  const perS = (count: number) => (timing.wallMs === 0 ? 0 : Math.round((count * 10_000) / timing.wallMs) / 10);
  return {
    wallMs: Math.round(timing.wallMs),
    workers: timing.workers,
    runsPerS: perS(runs.length),
    eventsPerS: Math.round(perS(events)),
  };
}

type CounterexampleJson = NonNullable<Report['failures']>[number]['counterexample'];

function counterexampleJson(counterexample: Counterexample | undefined): CounterexampleJson {
  if (counterexample === undefined) return null;
  const { elements, sizeBeforeShrinking, isMinimal } = counterexample;
  return { elements: elements.map(({ isMessage: _, ...element }) => element), sizeBeforeShrinking, isMinimal };
}
