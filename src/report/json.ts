/** Builds `report.json`, and the object that `--json` prints. */

import { buildHash } from '../base/installation/build-hash.ts';
import { noEvidence } from '../explain/missing.ts';
import type { FailureReport } from '../run/index.ts';
import { failureData } from '../search/failures/file-data.ts';
import type { JudgedEntry, JudgedReport, JudgedScenario } from '../search/verdicts.ts';
import { blockOf } from './block.ts';
import { checkedLines, gapLines } from './checked-lines.ts';
import { commandOf, type FailureFiles, pathOf } from './entries.ts';
import type { ErrorJson, ReportJson } from './json-schema.ts';
import type { BlockRow } from './summary.ts';

interface JsonOptions extends FailureFiles {
  readonly exitCode: number;
  readonly errors: readonly ErrorJson[];
  /** Adds all that `tutti merge` needs. That includes the failure files, which do not belong in the log of a CI job. */
  readonly isSaved: boolean;
}

export function reportJson(report: JudgedReport, options: JsonOptions): ReportJson {
  const { toolVersion, verdict, questions, scenarios, ended, isTimeLimited, shard, fingerprint, bug, measured } =
    report;
  const { exitCode, errors } = options;
  return {
    toolVersion,
    ...((options.isSaved || shard !== null) && { build: buildHash() }),
    verdict,
    questions,
    exitCode,
    errors,
    scenarios: scenarios.map((scenario) => scenarioJson(scenario, options)),
    ended,
    isTimeLimited,
    shard,
    fingerprint,
    bug,
    measured,
  };
}

function scenarioJson(scenario: JudgedScenario, options: JsonOptions): ReportJson['scenarios'][number] {
  const { verdict, questions, findings: _, entries, tests, plan, base, findingCounts, code, ...rest } = scenario;
  return {
    name: scenario.suite.name,
    verdict,
    questions,
    checked: [...checkedLines(scenario.counters), ...gapLines(scenario.counters)],
    entries: entries.map((entry) => entryJson(entry, options)),
    tests: tests.map(({ name, row, program, stage, job, hasRun, state, verdict, questions, rejected, entries }) => {
      const names = entries.map((entry) => entry.name);
      return { name, row, program, stage, job, hasRun, state, verdict, questions, rejected, entries: names };
    }),
    plan: plan && { ...plan, entries: undefined, outcomes: undefined },
    base: base && {
      runs: base.runs,
      isCached: base.isCached,
      weakerClaims: base.weakerClaims,
      hasScenario: base.hasScenario,
    },
    ...rest,
    ...(options.isSaved && { plan, base, findingCounts, code }),
  };
}

function entryJson(entry: JudgedEntry, options: JsonOptions) {
  const { name, status, suite: _, failure, report, also, ...rest } = entry;
  return {
    name,
    status,
    ...rest,
    file: pathOf(entry, options) ?? null,
    also: also.map((other) => ({ name: other.name, file: pathOf(other, options) ?? null })),
    ...findingJson(report, commandOf(entry, options)),
    counterexample: failure.counterexample ?? null,
    ...(failure.bisection && { bisection: failure.bisection }),
    ...(options.isSaved && { report, failure: failureData(failure) }),
  };
}

/** The parts of a finding's block, as the terminal shows it. `command` repeats the run. */
export function findingJson(report: FailureReport, command: string | undefined) {
  const { title, guarantee, sentences, paths, race, steps, omitted, stateTable, custody, connections, codeFrame } =
    blockOf(report);
  return {
    title,
    guarantee,
    key: report.finding.key,
    sentences,
    paths: paths && { ...paths, rows: rowsJson(paths.rows) },
    race,
    steps: rowsJson(steps),
    omitted,
    stateTable,
    custody: custody.map(({ node, text }) => ({ node, text })),
    connections: connections.map(({ text, requests }) => ({ text, requests: rowsJson(requests) })),
    codeFrame,
    fix: report.evidence?.fix,
    missing: (report.evidence ?? noEvidence).missing,
    command: command ?? null,
  };
}

export function rowsJson(steps: readonly BlockRow[]) {
  return steps.map(({ atUs = 0, event = 0, actor, text, cells, column, isDuringHold, source, mark }) => {
    return { atUs, event, actor, text, cells, column, isDuringHold, source, mark: mark ?? null };
  });
}
