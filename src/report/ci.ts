/**
 * Reports of an exploration for CI: annotations and a job summary for GitHub Actions, and JUnit XML. Each scenario is
 * one test case, with a batch of runs, and so is each situation of a plan.
 */

import { nameOfRun } from '../run/index.ts';
import type { PlanTable, TriedSituation } from '../search/plan-table.ts';
import type { TestCase } from '../search/results.ts';
import type { ExplorationSummary } from '../search/summary.ts';
import { commandLine, pathInFolder } from './command.ts';
import { colorsAt, pluralize } from './format.ts';
import type { ErrorJson } from './json-schema.ts';
import { protocolLabel } from './run-text.ts';
import { checkedText } from './sections.ts';
import { extentText, type ResultTable, resultTable } from './table.ts';
import { checkedSection, counterexampleSection, failureTitle, violationLines, withRemark } from './violation.ts';

/** One GitHub Actions workflow command for each problem. `out` is the folder of failure files. */
export function annotations(
  exploration: ExplorationSummary,
  errors: readonly ErrorJson[],
  out: string,
): readonly string[] {
  const problemCommands = problemsOf(exploration, out).map(({ testCase, title, description, details }) => {
    return workflowCommand(
      { file: testCase.file, title: `${testCase.name}: ${title}` },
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
  const rows = batches.map(({ testCase, batch }) => {
    const mark = batch.asExpected ? '✅' : '❌';
    const table = exploration.tables.find((each) => each.testCase === testCase);
    const cells = [
      mark,
      testCase.name,
      protocolLabel(testCase),
      batch.verdict,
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

const cellMarks = { good: '✅', warn: '⚠️', bad: '❌', faint: '' };

function tableMarkdown({ title, columns, rows, facts, advice }: ResultTable): string[] {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  const body = rows.map(({ name, cells }) => {
    const marks = cells.map(({ text, mark }) => `${cellMarks[mark]} ${text.replace('✓', '')}`.trim());
    const files = cells.flatMap((cell) => cell.files.map((file) => `\`${file.replaceAll('|', '\\|')}\``));
    return line([name, ...marks, files.join('<br>')]);
  });
  return [
    `### ${escapeMarkdown(title)}`,
    '',
    line(['', ...columns, '']),
    line(['---', ...columns.map(() => '--:'), '---']),
    ...body,
    '',
    ...facts.flatMap(({ label, lines }) => lines.map((text) => `- **${label}** ${escapeMarkdown(text)}`)),
    ...advice.map(({ text, command }) => `- ${text}${command === undefined ? '' : ` \`${command}\``}`),
    '',
  ];
}

function problemMarkdown({ testCase, title, description, details }: TestCaseProblem): string[] {
  const heading = `${testCase.name}, ${protocolLabel(testCase)}: ${title}`;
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
 * JUnit XML with a test case for each scenario over all its runs, and for each situation of its plan. A `failure` has everything that is not as
 * expected; an `error` is a seed without a result. `out` is the folder of failure files.
 */
export function junitText(exploration: ExplorationSummary, errors: readonly ErrorJson[], out: string): string {
  const { batches, results } = exploration;
  const problems = problemsOf(exploration, out);
  const of = (testCase: TestCase) => problems.filter((one) => one.testCase === testCase);
  const cases: JUnitCase[] = batches.map(({ testCase, batch }) => ({
    name: testCase.name,
    classname: protocolLabel(testCase),
    wallMs: batch.runs.reduce((total, { wallMs }) => total + wallMs, 0),
    problems: of(testCase),
  }));
  cases.push(...exploration.tables.flatMap((table) => situationCases(table, results.shard !== undefined, out)));
  const ran = new Set(batches.map(({ testCase }) => testCase));
  for (const testCase of results.testCases) {
    const all = ran.has(testCase) ? [] : of(testCase);
    if (all.length > 0)
      cases.push({ name: testCase.name, classname: protocolLabel(testCase), wallMs: 0, problems: all });
  }
  for (const { file, message } of errors) {
    const problem = noResult(message);
    cases.push({ name: file, classname: 'tutti', wallMs: 0, problems: [problem] });
  }
  return documentOf(cases, results.timing.wallMs);
}

/** A shard leaves out the situations that it has not run, because they are those of other shards. */
function situationCases({ testCase, situations }: PlanTable, isShard: boolean, out: string): readonly JUnitCase[] {
  const caseOf = ({ name, state, findings, files, reason, wallMs }: TriedSituation): JUnitCase => {
    const own = { name, classname: testCase.name, wallMs, problems: [] };
    if (state === 'held' || (state === 'failed' && files.length === 0 && testCase.expect.kind !== 'held')) return own;
    if (state === 'known') return { ...own, skipped: `known: ${findings.join(', ')}` };
    if (state !== 'failed') return { ...own, skipped: reason === null ? state : `${state}: ${reason}` };
    const details = files.map((file) => replayLine(pathInFolder(out, file)));
    const title = findings.join(', ');
    return { ...own, problems: [{ kind: 'failure', title, description: `${name} fails: ${title}`, details }] };
  };
  return situations.filter(({ state }) => !isShard || state !== 'not run').map(caseOf);
}

function documentOf(cases: readonly JUnitCase[], wallMs: number): string {
  const errors = cases.filter(({ problems }) => problems.some(hasNoResult)).length;
  const failures = cases.filter(({ problems }) => problems.length > 0 && !problems.some(hasNoResult)).length;
  const skipped = cases.filter((each) => each.skipped !== undefined).length;
  const counts = `tests="${cases.length}" failures="${failures}" errors="${errors}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="tutti" ${counts} time="${seconds(wallMs)}">`,
    `  <testsuite name="tutti" ${counts} skipped="${skipped}" time="${seconds(wallMs)}">`,
    ...cases.flatMap(caseLines),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

function caseLines({ name, classname, wallMs, problems, skipped }: JUnitCase): string[] {
  const head = `    <testcase name="${escapeXml(name)}" classname="${escapeXml(classname)}" time="${seconds(wallMs)}"`;
  const first = problems.find(hasNoResult) ?? problems[0];
  if (skipped !== undefined) return [`${head}>`, `      <skipped message="${escapeXml(skipped)}"/>`, '    </testcase>'];
  if (first === undefined) return [`${head}/>`];
  const element = first.kind;
  const text = problems.map(({ title, description, details }) => [`${title}: ${description}`, ...details].join('\n'));
  return [
    `${head}>`,
    `      <${element} message="${escapeXml(first.description)}" type="${escapeXml(first.title)}">${escapeXml(text.join('\n\n'))}</${element}>`,
    '    </testcase>',
  ];
}

function hasNoResult({ kind }: Problem): boolean {
  return kind === 'error';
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

/** One thing that is not as expected. */
interface Problem {
  /** A `failure` is an unexpected result, and an `error` left no result. */
  readonly kind: 'failure' | 'error';
  readonly title: string;
  readonly description: string;
  /** The shrunk failure, and the command that repeats it. */
  readonly details: readonly string[];
}

interface TestCaseProblem extends Problem {
  readonly testCase: TestCase;
}

function noResult(description: string): Problem {
  return { kind: 'error', title: 'no result', description, details: [] };
}

const noColors = colorsAt(0);

function replayLine(file: string): string {
  return commandLine({ command: 'replay', file });
}

/** In the order of the scenarios. */
function problemsOf(exploration: ExplorationSummary, out: string): readonly TestCaseProblem[] {
  const { batches, failures, results } = exploration;
  const problems: TestCaseProblem[] = [];
  for (const { testCase, batch } of batches) {
    const own = failures.filter((failure) => failure.testCase === testCase && failure.isShown);
    for (const { report, description, seeds, file: failureFile } of own) {
      const replayLines = [replayLine(pathInFolder(out, failureFile.name))];
      const [_headline, ...timeline] = violationLines(report, noColors);
      const shrunk = counterexampleSection(failureFile.recorded.failure, noColors);
      const reportLines = [...timeline, ...checkedSection(report, noColors), ...shrunk].map((line) => line.slice(2));
      const failing = `fails with ${seeds.length} of ${batch.runs.length} ${batch.unit}s`;
      problems.push({
        testCase,
        kind: 'failure',
        title: failureTitle(report),
        description: withRemark(description, report),
        details: [failing, ...reportLines, ...replayLines],
      });
    }
    // A failure ends its run early, which can make the batch vacuous too. So beside failures, report only divergence.
    const rest = batch.problems.filter(({ kind }) => kind === 'diverged' || own.length === 0);
    for (const { kind, description } of rest) {
      // Each run without a result is reported below.
      if (kind === 'unfinished') continue;
      const title = { verdict: batch.verdict, vacuous: 'vacuous', diverged: 'self-check' }[kind];
      const replayLines = testCase.isRegression ? [replayLine(testCase.file)] : [];
      // The description of a batch has its reasons, but that of a single run has only the verdict.
      const reasons = batch.runs.length === 1 ? batch.runs.flatMap(({ reason }) => reason ?? []) : [];
      problems.push({ testCase, kind: 'failure', title, description, details: [...reasons, ...replayLines] });
    }
  }
  for (const { testCase: index, why, ...run } of results.runsWithoutResult) {
    const testCase = results.testCases[index];
    if (testCase === undefined) continue;
    problems.push({ testCase, ...noResult(`${nameOfRun(run)} has no result: ${why}`) });
  }
  return problems;
}
