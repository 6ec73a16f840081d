/**
 * Prints the parts of a search for CI: annotations and a job summary for GitHub Actions, and JUnit XML. Each scenario
 * is one JUnit test case, and so is each test of a plan.
 */

import { failsSearch } from '../judge/gate.ts';
import { type OpenQuestion, withoutCoverageGaps } from '../judge/index.ts';
import {
  type JudgedEntry,
  type JudgedReport,
  type JudgedScenario,
  type JudgedTest,
  joinedByPlace,
} from '../search/verdicts.ts';
import type { SourceLine } from '../simulator/index.ts';
import { questionText } from './checked-facts.ts';
import { protocolLabel } from './command.ts';
import { entryBlock, entryTitle, type FailureFiles, shownScenarios } from './entries.ts';
import { colorsAt } from './format.ts';
import type { ErrorJson } from './json-schema.ts';
import { searchSummary } from './search-summary.ts';
import { type Fact, fact, type ResultTable } from './summary.ts';
import { resultTable } from './table.ts';
import { blockText, summaryText, verdictText } from './text.ts';

interface AnnotationOptions extends FailureFiles {
  /** Returns the path from the repository's root, or undefined for a file outside of it. */
  pathInRepository(file: string): string | undefined;
}

/** One GitHub Actions workflow command for each problem. A finding is shown at its source line, or else at its scenario. */
export function annotations(report: JudgedReport, errors: readonly ErrorJson[], options: AnnotationOptions): string[] {
  const pathOf = (file: string) => options.pathInRepository(file) ?? file;
  const problemCommands = report.scenarios.flatMap((scenario) =>
    problemsOf(scenario, options).map(({ title, text, source }) => {
      const { name, file } = scenario.suite;
      const sourceFile = source && options.pathInRepository(source.file);
      const location = sourceFile ? { file: sourceFile, line: source.line } : { file: pathOf(file) };
      return workflowCommand({ ...location, title: `${name}: ${title}` }, text);
    }),
  );
  const errorCommands = errors.map(({ file, line, column, message, remedy }) => {
    const hasLocation = line !== null;
    const location = {
      file: hasLocation ? pathOf(file) : undefined,
      line: line ?? undefined,
      col: column ?? undefined,
    };
    const text = hasLocation ? message : `${file}: ${message}`;
    return workflowCommand({ ...location, title: 'tutti' }, remedy === null ? text : `${text}\n${remedy}`);
  });
  return [...errorCommands, ...problemCommands];
}

/** Markdown for `$GITHUB_STEP_SUMMARY`. A page is read from its top, so the verdict comes first. */
export function jobSummary(report: JudgedReport, errors: readonly ErrorJson[], files: FailureFiles): string {
  const { preface = [], findings, counts, facts, next, verdict } = searchSummary(report, files);
  const planned = shownScenarios(report).filter(({ plan }) => plan !== null);
  const ofErrors = fact(
    'Errors',
    errors.map(({ file, message }) => `${file}: ${message}`),
  );
  const paragraphs = [
    ...preface.map((line) => [`${cellMarks.warn} ${escapeMarkdown(line)}`]),
    [`## ${escapeMarkdown(verdictText(verdict, noColors))}`],
    ...findings.map((block, index) => ['```text', escapeFence(blockText(block, noColors, index + 1)), '```']),
    gridMarkdown(
      ['', 'result'],
      counts.map(({ name, text }) => [name, text]),
    ),
    [...ofErrors, ...facts, ...fact('Next', next === undefined ? [] : [next], 'command')].flatMap(factMarkdown),
    ...planned.map((scenario) => tableMarkdown(resultTable(scenario, report, files.out))),
  ];
  return `${paragraphs.flatMap((lines) => lines.join('\n') || []).join('\n\n')}\n`;
}

function factMarkdown({ label, lines }: Fact): string[] {
  return lines.map((line) => `- **${label}** ${escapeMarkdown(line)}`);
}

const cellMarks = { good: '✅', warn: '⚠️', bad: '❌', faint: '' };

function tableMarkdown({ title, columns, rows }: ResultTable): string[] {
  const body = rows.map(({ name, cells }) => [
    name,
    ...cells.map(({ text, mark }) => `${cellMarks[mark]} ${mark === 'good' ? text.replace('✓ ', '') : text}`.trim()),
  ]);
  const summary = `<details><summary>${escapeXml(title.replace(/\s+/g, ' '))}</summary>`;
  return [summary, '', ...gridMarkdown(['', ...columns], body), '', '</details>'];
}

function gridMarkdown(header: readonly string[], rows: readonly (readonly string[])[]): string[] {
  if (rows.length === 0) return [];
  return [header, header.map(() => '---'), ...rows].map((cells) => `| ${cells.map(tableCell).join(' | ')} |`);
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
 * because its scenario says whether that matters. A test that passed with waived findings is also `skipped`.
 */
export function junitText(report: JudgedReport, errors: readonly ErrorJson[], files: FailureFiles): string {
  const shown = shownScenarios(report);
  const cases = report.scenarios.flatMap((scenario): JUnitCase[] => {
    const { suite, counters } = scenario;
    const problems = problemsOf(scenario, files);
    if (problems.length === 0 && !shown.includes(scenario)) return [];
    return [{ name: suite.name, classname: protocolLabel(suite), wallMs: counters.measured.wallMs, problems }];
  });
  cases.push(...shown.flatMap((scenario) => junitCasesOfTests(scenario, report.shard !== null, files)));
  for (const { file, message } of errors) {
    const problem = { kind: 'error', title: message, text: message } as const;
    cases.push({ name: file, classname: 'tutti', wallMs: 0, problems: [problem] });
  }
  const output = summaryText({ ...searchSummary(report, { ...files, isVerbose: true }), findings: [] }, noColors);
  return documentOf(cases, output, report.measured.wallMs);
}

/** A shard leaves out the tests that it has not run, because they are those of other shards. */
function junitCasesOfTests(
  { suite, tests }: JudgedScenario,
  isShard: boolean,
  files: FailureFiles,
): readonly JUnitCase[] {
  const caseOf = (test: JudgedTest): JUnitCase => {
    const { name, verdict, findings, questions, entries, wallMs } = test;
    const own = { name, classname: suite.name, wallMs, problems: [] };
    if (verdict === 'inconclusive')
      return { ...own, skipped: `inconclusive: ${questions.map(questionText).join('. ')}` };
    if (verdict === 'failed') return { ...own, problems: problemsOfEntries(entries, files) };
    return findings.length === 0 ? own : { ...own, skipped: entries.map(entryTitle).join(', ') };
  };
  return tests.filter(({ hasRun }) => hasRun || !isShard).map(caseOf);
}

function documentOf(cases: readonly JUnitCase[], output: string, wallMs: number): string {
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
    `    <system-out>${escapeXml(output)}</system-out>`,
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
  const { kind, title } = first;
  const text = escapeXml(problems.map((problem) => problem.text).join('\n\n'));
  return [`${head}>`, `      <${kind} message="${escapeXml(title)}">${text}</${kind}>`, '    </testcase>'];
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
  readonly text: string;
  readonly source?: SourceLine | undefined;
}

const noColors = colorsAt(0);

function problemOfQuestion({ reason, remedy }: OpenQuestion): Problem {
  return { kind: 'error', title: `inconclusive: ${reason}`, text: remedy };
}

function problemsOfEntries(entries: readonly JudgedEntry[], files: FailureFiles): Problem[] {
  return joinedByPlace(entries.filter(failsSearch)).map((joined) => {
    const block = entryBlock(joined, files);
    return { kind: 'failure', title: block.title, text: blockText(block, noColors), source: block.codeFrame?.source };
  });
}

function problemsOf(scenario: JudgedScenario, files: FailureFiles): readonly Problem[] {
  const { entries, verdict, isAborted } = scenario;
  // A finding can end its run early and so cause coverage gaps. Do not report those gaps for a scenario that failed.
  const { questions } = verdict === 'failed' ? withoutCoverageGaps(scenario) : scenario;
  // The error of an aborted scenario is reported by itself.
  return [...problemsOfEntries(entries, files), ...(isAborted ? [] : questions.map(problemOfQuestion))];
}
