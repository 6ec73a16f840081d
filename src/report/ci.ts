/**
 * Reports of an exploration for CI: annotations and a job summary for GitHub Actions, and JUnit XML. Each scenario is
 * one JUnit test case, with a batch of runs, and so is each test of a plan.
 */

import { includesKey } from '../contract/finding-key.ts';
import { findingsToReport, incomplete, type OpenQuestion, outOfTime, withoutCoverageGaps } from '../judge/index.ts';
import { failureReportOf } from '../run/index.ts';
import type { FoundFailure } from '../search/entries.ts';
import { entriesOf, type PlanTable, type TriedTest } from '../search/plan-table.ts';
import type { Suite } from '../search/results.ts';
import { type ExplorationSummary, isOutOfTime, questionOfUnfinished } from '../search/summary.ts';
import { checkedText, uncheckedEntryLines } from './checked-lines.ts';
import { commandLine } from './command.ts';
import {
  allowedExitLines,
  type EntryOptions,
  entryLabel,
  entryLines,
  entryRecordOf,
  occurrenceText,
  rerunCall,
} from './entries.ts';
import { findingTitle } from './finding.ts';
import { colorsAt, pluralize } from './format.ts';
import { gapsOfPass, inconclusiveCounts } from './gaps.ts';
import type { ErrorJson } from './json-schema.ts';
import { protocolLabel } from './run-text.ts';
import { extentText, type ResultTable, resultTable } from './table.ts';
import { findingLabel, questionText, verdictInWords, verdictStyles } from './verdict.ts';
import { counterexampleSection, findingLines, recordLines } from './violation.ts';

/** One GitHub Actions workflow command for each problem. `out` is the folder of failure files. */
export function annotations(
  exploration: ExplorationSummary,
  errors: readonly ErrorJson[],
  out: string,
): readonly string[] {
  const problemCommands = problemsOf(exploration, out).map(({ suite, title, description, details }) => {
    return workflowCommand(
      { file: suite.file, title: `${suite.name}: ${title}` },
      [description, ...details].join('\n'),
    );
  });
  const errorCommands = errors.map(({ file, line, column, message, remedy }) => {
    const hasLocation = line !== null;
    const location = { file: hasLocation ? file : undefined, line: line ?? undefined, col: column ?? undefined };
    const text = hasLocation ? message : `${file}: ${message}`;
    return workflowCommand({ ...location, title: 'tutti' }, remedy === null ? text : `${text}\n${remedy}`);
  });
  return [...errorCommands, ...problemCommands];
}

/** Markdown for `$GITHUB_STEP_SUMMARY`. */
export function jobSummary(exploration: ExplorationSummary, errors: readonly ErrorJson[], out: string): string {
  const { batches, results } = exploration;
  const problems = problemsOf(exploration, out);
  const rows = batches.map(({ suite, batch }) => {
    const mark = cellMarks[verdictStyles[batch.verdict].color];
    const table = exploration.tables.find((each) => each.suite === suite);
    const cells = [
      mark,
      suite.name,
      protocolLabel(suite),
      [verdictInWords(batch), ...gapsOfPass(batch, table && inconclusiveCounts(table))].join(', '),
      table ? extentText(table) : pluralize(batch.runs.length, 'seed'),
      checkedText(batch.runs),
    ];
    return `| ${cells.map(tableCell).join(' | ')} |`;
  });
  const { shard } = results;
  const title = shard === undefined ? '## tutti' : `## tutti, shard ${shard.index} of ${shard.of}`;
  return [
    title,
    '',
    ...entriesMarkdown(exploration, out),
    '| | scenario | protocol | verdict | | checked |',
    '|---|---|---|---|---|---|',
    ...rows,
    '',
    ...exploration.tables.flatMap((table) => tableMarkdown(resultTable(table, out))),
    ...errors.map(({ file, message }) => `- ${escapeMarkdown(`${file}: ${message}`)}`),
    ...problems.flatMap(problemMarkdown),
    '',
  ].join('\n');
}

function entriesMarkdown(exploration: ExplorationSummary, out: string): string[] {
  const { failures, known, batches } = exploration;
  const lines = [
    ...entryLines(failures, known, batches.length > 1, plainOptions(out)),
    ...allowedExitLines(exploration, plainOptions(out)),
  ];
  return lines.length === 0 ? [] : ['```text', ...lines.map(escapeFence), '```', ''];
}

function plainOptions(out: string): EntryOptions {
  return { colors: noColors, out };
}

const cellMarks = { good: '✅', warn: '⚠️', bad: '❌', faint: '' };

function tableMarkdown({ title, columns, rows, facts, advice }: ResultTable): string[] {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  const body = rows.map(({ name, cells }) => {
    const marks = cells.map(({ text, mark }) =>
      `${cellMarks[mark]} ${mark === 'good' ? text.replace('✓', '') : text}`.trim(),
    );
    return line([name, ...marks]);
  });
  return [
    `### ${escapeMarkdown(title)}`,
    '',
    line(['', ...columns]),
    line(['---', ...columns.map(() => '--:')]),
    ...body,
    '',
    ...facts.flatMap(({ label, lines }) => lines.map((text) => `- **${label}** ${escapeMarkdown(text)}`)),
    ...advice.map(({ text, command }) => `- ${text}${command === undefined ? '' : ` \`${command}\``}`),
    '',
  ];
}

function problemMarkdown({ suite, title, description, details }: SuiteProblem): string[] {
  const heading = `${suite.name}, ${protocolLabel(suite)}: ${title}`;
  const lines = ['', `### ${escapeMarkdown(heading)}`, '', escapeMarkdown(description)];
  return details.length === 0 ? lines : [...lines, '', '```text', ...details.map(escapeFence), '```'];
}

interface CommandProperties {
  readonly file: string | undefined;
  readonly line?: number | undefined;
  readonly col?: number | undefined;
  readonly title: string;
}

/** `::error file=…,title=…::…`, escaped as the runner unescapes it. */
function workflowCommand({ file, line, col, title }: CommandProperties, message: string): string {
  const properties = Object.entries({ file, line, col, title })
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${key}=${escapeCommand(String(value)).replace(/:/g, '%3A').replace(/,/g, '%2C')}`);
  return `::error ${properties.join(',')}::${escapeCommand(message)}`;
}

function escapeCommand(text: string): string {
  return text.replace(/%/g, '%25').replace(/\r/g, '%0D').replace(/\n/g, '%0A');
}

function tableCell(text: string): string {
  return escapeMarkdown(text).replace(/\|/g, '\\|');
}

function escapeMarkdown(text: string): string {
  return text.replace(/[\\`*_[\]<>#]/g, (character) => `\\${character}`).replace(/\s*\n\s*/g, ' ');
}

function escapeFence(text: string): string {
  return text.replace(/`{3,}/g, "'''");
}

interface JUnitCase {
  readonly name: string;
  readonly classname: string;
  readonly wallMs: number;
  readonly problems: readonly Problem[];
  /** Why it neither passed nor failed. */
  readonly skipped?: string;
}

/**
 * JUnit XML with a test case for each scenario over all its runs, and for each test of its plan. A scenario that has
 * `failed` is a `failure`, and one that is `inconclusive` an `error`. A test that is `inconclusive` is `skipped`,
 * because its scenario says whether that matters. A test that passed with waived findings is also `skipped`. `out` is
 * the folder of failure files.
 */
export function junitText(exploration: ExplorationSummary, errors: readonly ErrorJson[], out: string): string {
  const { batches, results } = exploration;
  const problems = problemsOf(exploration, out);
  const of = (suite: Suite) => problems.filter((one) => one.suite === suite);
  const cases: JUnitCase[] = batches.map(({ suite, batch }) => ({
    name: suite.name,
    classname: protocolLabel(suite),
    wallMs: batch.runs.reduce((total, { wallMs }) => total + wallMs, 0),
    problems: of(suite),
  }));
  cases.push(...exploration.tables.flatMap((table) => junitCasesOfTests(table, results.shard !== undefined, out)));
  const ran = new Set(batches.map(({ suite }) => suite));
  for (const suite of results.suites) {
    const all = ran.has(suite) ? [] : of(suite);
    if (all.length > 0) cases.push({ name: suite.name, classname: protocolLabel(suite), wallMs: 0, problems: all });
  }
  for (const { file, message } of errors) {
    const problem = { kind: 'error', title: 'inconclusive', description: message, details: [] } as const;
    cases.push({ name: file, classname: 'tutti', wallMs: 0, problems: [problem] });
  }
  const notes = [...allowedExitLines(exploration, plainOptions(out)), ...gapLines(exploration)];
  return documentOf(cases, notes, results.timing.wallMs);
}

/** The gaps in coverage that have no test case. */
function gapLines({ batches, tables }: ExplorationSummary): readonly string[] {
  return batches.flatMap(({ suite, batch }) => {
    const { omissions = [] } = tables.find((table) => table.suite === suite) ?? {};
    const lines = [...omissions.map((omission) => `reduced: ${omission}`), ...uncheckedEntryLines(batch.runs)];
    return lines.map((line) => `${suite.name}: ${line}`);
  });
}

/** A shard leaves out the tests that it has not run, because they are those of other shards. */
function junitCasesOfTests(table: PlanTable, isShard: boolean, out: string): readonly JUnitCase[] {
  const { suite, tests } = table;
  const caseOf = (test: TriedTest): JUnitCase => {
    const { name, verdict, findings, questions, wallMs } = test;
    const own = { name, classname: suite.name, wallMs, problems: [] };
    const labels = (verdict === 'failed' ? findingsToReport(test) : findings).map(findingLabel);
    const title = [...new Set(labels)].join(', ');
    if (verdict === 'inconclusive')
      return { ...own, skipped: `inconclusive: ${questions.map(questionText).join('. ')}` };
    if (verdict === 'passed') return findings.length === 0 ? own : { ...own, skipped: title };
    const details = entriesOf(table, test).flatMap((found) => problemOfEntry(found, out).details);
    return { ...own, problems: [{ kind: 'failure', title, description: `${name} fails: ${title}`, details }] };
  };
  return tests.filter(({ hasRun }) => hasRun || !isShard).map(caseOf);
}

function documentOf(cases: readonly JUnitCase[], output: readonly string[], wallMs: number): string {
  const countOf = (kind: Problem['kind']) => cases.filter(({ problems }) => leadingOf(problems)?.kind === kind).length;
  const errors = countOf('error');
  const failures = countOf('failure');
  const skipped = cases.filter((each) => each.skipped !== undefined).length;
  const counts = `tests="${cases.length}" failures="${failures}" errors="${errors}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="tutti" ${counts} time="${seconds(wallMs)}">`,
    `  <testsuite name="tutti" ${counts} skipped="${skipped}" time="${seconds(wallMs)}">`,
    ...cases.flatMap(caseLines),
    ...(output.length === 0 ? [] : [`    <system-out>${escapeXml(output.join('\n'))}</system-out>`]),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

function caseLines({ name, classname, wallMs, problems, skipped }: JUnitCase): string[] {
  const head = `    <testcase name="${escapeXml(name)}" classname="${escapeXml(classname)}" time="${seconds(wallMs)}"`;
  const first = leadingOf(problems);
  if (skipped !== undefined) return [`${head}>`, `      <skipped message="${escapeXml(skipped)}"/>`, '    </testcase>'];
  if (first === undefined) return [`${head}/>`];
  const element = first.kind;
  const message = `${element === 'failure' ? 'failed' : 'inconclusive'}: ${first.description}`;
  const text = problems.map(({ title, description, details }) => [`${title}: ${description}`, ...details].join('\n'));
  return [
    `${head}>`,
    `      <${element} message="${escapeXml(message)}" type="${escapeXml(first.title)}">${escapeXml(text.join('\n\n'))}</${element}>`,
    '    </testcase>',
  ];
}

function leadingOf(problems: readonly Problem[]): Problem | undefined {
  return problems.find(({ kind }) => kind === 'failure') ?? problems[0];
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(3);
}

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

/** For text and attributes. Characters that XML does not allow become U+FFFD. */
function escapeXml(text: string): string {
  return text
    .replace(/[^\t\n\r\u0020-\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/gu, '\uFFFD')
    .replace(/[&<>"]/g, (character) => entities[character] ?? character)
    .replace(/\r/g, '&#13;');
}

/** A finding that is not waived, or a reason for an inconclusive verdict. */
interface Problem {
  /** `failure` for a finding, and `error` for the reason for an inconclusive verdict. */
  readonly kind: 'failure' | 'error';
  readonly title: string;
  readonly description: string;
  /** The shrunk failure, and the command that repeats it. */
  readonly details: readonly string[];
}

interface SuiteProblem extends Problem {
  readonly suite: Suite;
}

function problemOfQuestion({ reason, remedy }: OpenQuestion): Problem {
  return { kind: 'error', title: 'inconclusive', description: reason, details: [remedy] };
}

const noColors = colorsAt(0);

function problemOfEntry(found: FoundFailure, out: string): Problem {
  const record = entryRecordOf(found, { out });
  return {
    kind: 'failure',
    title: findingTitle(record.finding),
    description: record.finding.description,
    details: [
      `${entryLabel(found)} ${record.title}`,
      occurrenceText(found),
      ...recordLines(record, noColors),
      ...counterexampleSection(found.file.recorded.failure, noColors),
    ],
  };
}

/** Returns the problems of all scenarios, in scenario order. */
function problemsOf(exploration: ExplorationSummary, out: string): readonly SuiteProblem[] {
  const { batches, failures, results } = exploration;
  const problems: SuiteProblem[] = [];
  for (const { suite, batch } of batches) {
    const own = failures.filter((failure) => failure.suite === suite);
    for (const found of own) problems.push({ suite, ...problemOfEntry(found, out) });
    // A failing regression test writes no new failure file, so take its findings from the scenario's combined result.
    for (const finding of own.length === 0 ? findingsToReport(batch) : []) {
      const { description, key } = finding;
      const run = batch.runs.find((each) =>
        includesKey(
          findingsToReport(each).map((one) => one.key),
          key,
        ),
      );
      const details = run
        ? findingLines(failureReportOf(run, finding), noColors, commandLine(rerunCall(suite, run)))
        : [];
      problems.push({ suite, kind: 'failure', title: findingLabel(finding), description, details });
    }
    // A finding can end its run early and so cause coverage gaps. Do not report those gaps for a scenario that failed.
    const { questions } = batch.verdict === 'failed' ? withoutCoverageGaps(batch) : batch;
    for (const question of questions) problems.push({ suite, ...problemOfQuestion(question) });
  }
  for (const [index, suite] of results.suites.entries()) {
    if (batches.some((each) => each.suite === suite)) continue;
    const unfinished = results.runsWithoutResult.filter((run) => run.suite === index).map(questionOfUnfinished);
    const questions = unfinished.length === 0 && isOutOfTime(results) ? [outOfTime] : unfinished;
    for (const question of questions) problems.push({ suite, ...problemOfQuestion(question) });
    if (results.ended === 'interrupted') problems.push({ suite, ...problemOfQuestion(incomplete) });
  }
  return problems;
}
