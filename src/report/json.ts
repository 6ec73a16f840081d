/** Builds the report that `--json` prints. */

import type { Counterexample } from '../failures/failure.ts';
import { type Judgement, judgementOf } from '../judge/index.ts';
import type { Batch, RunResult, SelfCheck } from '../run/index.ts';
import { type FoundFailure, listedEntries } from '../search/entries.ts';
import { entriesOf, stages } from '../search/plan-table.ts';
import type { RunWithoutResult } from '../search/results.ts';
import type { ExplorationSummary } from '../search/summary.ts';
import { fixedHaltsOf, weakerClaimLines } from './base.ts';
import { pathInFolder } from './command.ts';
import { entryLabel } from './entries.ts';
import { sentencesOf } from './finding.ts';
import type { ErrorJson, Report, SelfCheckJson } from './json-schema.ts';

export function reportOf(outcome: {
  readonly toolVersion: string;
  readonly judgement: Judgement;
  readonly exitCode: number;
  readonly interrupted: boolean;
  readonly errors: readonly ErrorJson[];
  readonly batches: readonly Batch[];
  /** Additional runs to report, which are not part of any scenario's result. */
  readonly runs?: readonly RunResult[] | undefined;
}): Report {
  const { toolVersion, judgement, exitCode, interrupted, errors, batches, runs = [] } = outcome;
  return {
    toolVersion,
    verdict: judgement.verdict,
    questions: judgement.questions,
    exitCode,
    interrupted,
    errors: [...errors],
    // Leave out `unit`, which only tells the text report whether to count "seeds" or "runs".
    scenarios: batches.map(({ runs: _, unit: __, selfChecks, ...rest }) => ({
      ...rest,
      selfChecks: selfChecks.map(selfCheckJson),
    })),
    runs: [...batches.flatMap((batch) => batch.runs), ...runs].map(runJson),
  };
}

/** Formats one run as a line of JSON, without a trailing newline. */
export function runLine(result: RunResult): string {
  return JSON.stringify(runJson(result));
}

function runJson(result: RunResult): Report['runs'][number] {
  // Destructuring removes these internal fields from the output.
  const { limit, unchecked, unmet, endedEarly, usage, base, failedGroups, ...shown } = result;
  const { crashes, backlogs, ...run } = shown;
  return {
    ...run,
    ...(crashes.length > 0 && { crashes: [...crashes] }),
    ...(backlogs.length > 0 && { backlogs }),
    timeline: result.timeline.map(({ mark, nodes: _, index: _index, ...step }) => ({ ...step, mark: mark ?? null })),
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
  const withoutRuns = JSON.stringify({ ...rest, runs: [] }, undefined, 2);
  const offset = withoutRuns.lastIndexOf(member);
  if (runs.length === 0) yield withoutRuns;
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

export interface ReportContext {
  readonly exitCode: number;
  readonly errors: readonly ErrorJson[];
  /** The folder of failure files. */
  readonly out: string;
  /** Names of failure files that could not be written. */
  readonly unwritten?: ReadonlySet<string>;
}

export function explorationReport(exploration: ExplorationSummary, context: ReportContext): Report {
  const { exitCode, errors } = context;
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
  });
  const related = listedEntries(failures).flatMap(({ suite, link, ...found }) =>
    link ? { scenario: suite.name, entry: entryLabel(found), to: entryLabel(link.first), by: link.by } : [],
  );
  return {
    ...report,
    failures: failures.map((failure) => failureJson(failure, context)),
    ...(related.length > 0 && { related }),
    ...(allowedExits.length > 0 && { allowedExits: allowedExits.map((exit) => failureJson(exit, context)) }),
    ...(known.length > 0 && { known: known.map(({ suite, ...entry }) => ({ scenario: suite.name, ...entry })) }),
    ...(suites.some(({ hasBase }) => hasBase) && { base: baseJson(exploration, context) }),
    plans: exploration.tables.map((table) => ({
      scenario: table.suite.name,
      tests: table.tests.map((test) => {
        const { name, row, program, stage, job, hasRun, rejected } = test;
        const failures = [...new Set(entriesOf(table, test).map(({ number }) => number))];
        return { name, row, program, stage, job, hasRun, ...judgementOf(test), rejected, failures };
      }),
      sizes: Object.fromEntries(stages.map((stage) => [stage, table.totals?.[stage].count ?? 0])),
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

function baseJson({ results, existing }: ExplorationSummary, { out, unwritten }: ReportContext): Report['base'] {
  return {
    weakerClaims: weakerClaimLines(results),
    fixedHalts: fixedHaltsOf(results),
    waived: existing.map(({ suite, key, comparison, files }) => {
      const written = files.filter((name) => !unwritten?.has(name));
      return { scenario: suite.name, key, comparison, files: written.map((name) => pathInFolder(out, name)) };
    }),
  };
}

function failureJson(
  { suite, number, key, faults, comparison, variants, seed, planned, tests, seeds, file, furtherFiles }: FoundFailure,
  { out, unwritten }: ReportContext,
): NonNullable<Report['failures']>[number] {
  const pathOf = ({ name }: { readonly name: string }) => (unwritten?.has(name) ? null : pathInFolder(out, name));
  const variantJson = ({ letter, file, tests, seeds }: FoundFailure) => {
    return { letter, ...sentencesOf(file.recorded.failure.violation), tests, seeds, file: pathOf(file) };
  };
  return {
    scenario: suite.name,
    protocol: suite.protocol,
    mutant: suite.mutant,
    number,
    key,
    faults,
    ...(comparison && { comparison }),
    ...sentencesOf(file.recorded.failure.violation),
    seed,
    planned,
    tests,
    seeds,
    file: pathOf(file),
    furtherFiles: furtherFiles.flatMap((each) => pathOf(each) ?? []),
    ...(variants.length > 0 && { variants: variants.map(variantJson) }),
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
