/**
 * Reports of a search for CI: annotations and a job summary for GitHub Actions, and JUnit XML. Each scenario is
 * one JUnit test case, and so is each test of a plan.
 */

import { failsSearch } from '../judge/gate.ts';
import { type OpenQuestion, withoutCoverageGaps } from '../judge/index.ts';
import type { Suite } from '../search/report.ts';
import {
  type JudgedEntry,
  type JudgedReport,
  type JudgedScenario,
  type JudgedTest,
  joinedByCause,
} from '../search/verdicts.ts';
import { checkedText, uncheckedEntryLines } from './checked-lines.ts';
import {
  alsoLine,
  comparisonText,
  type EntryOptions,
  entryLines,
  entryRecordOf,
  entryTitle,
  extentText,
  shownScenarios,
  waivedEntryLines,
  weakerClaimLines,
} from './entries.ts';
import { findingTitle } from './finding.ts';
import { colorsAt, pluralize } from './format.ts';
import { gapsOfPass } from './gaps.ts';
import type { ErrorJson } from './json-schema.ts';
import { protocolLabel } from './run-text.ts';
import { planExtentText, type ResultTable, resultTable } from './table.ts';
import { questionText, verdictInWords, verdictStyles } from './verdict.ts';
import { counterexampleSection, recordLines } from './violation.ts';

/** One GitHub Actions workflow command for each problem. `out` is the folder of failure files. */
export function annotations(report: JudgedReport, errors: readonly ErrorJson[], out: string): readonly string[] {
  const problemCommands = problemsOf(report, out).map(({ suite, title, description, details }) => {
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
export function jobSummary(report: JudgedReport, errors: readonly ErrorJson[], out: string): string {
  const scenarios = shownScenarios(report);
  const problems = problemsOf(report, out);
  const rows = scenarios.map((scenario) => {
    const { suite, verdict, plan, counters } = scenario;
    const cells = [
      cellMarks[verdictStyles[verdict].color],
      suite.name,
      protocolLabel(suite),
      [verdictInWords(scenario), ...gapsOfPass(scenario)].join(', '),
      plan ? planExtentText(scenario) : pluralize(counters.runs, 'seed'),
      checkedText(counters),
    ];
    return `| ${cells.map(tableCell).join(' | ')} |`;
  });
  const { shard } = report;
  const title = shard === null ? '## tutti' : `## tutti, shard ${shard.index} of ${shard.of}`;
  return [
    title,
    '',
    ...weakerClaimLines(report.scenarios).flatMap((line) => [`${cellMarks.warn} ${escapeMarkdown(line)}`, '']),
    ...entriesMarkdown(report, out),
    '| | scenario | protocol | verdict | | checked |',
    '|---|---|---|---|---|---|',
    ...rows,
    '',
    ...scenarios.flatMap((scenario) => (scenario.plan ? tableMarkdown(resultTable(scenario, report, out)) : [])),
    ...errors.map(({ file, message }) => `- ${escapeMarkdown(`${file}: ${message}`)}`),
    ...problems.flatMap(problemMarkdown),
    '',
  ].join('\n');
}

function entriesMarkdown(report: JudgedReport, out: string): string[] {
  const lines = [...entryLines(report, plainOptions(out)), ...waivedEntryLines(report, plainOptions(out))];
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
export function junitText(report: JudgedReport, errors: readonly ErrorJson[], out: string): string {
  const shown = shownScenarios(report);
  const cases = report.scenarios.flatMap((scenario): JUnitCase[] => {
    const { suite, counters } = scenario;
    const problems = problemsOfScenario(scenario, out);
    if (problems.length === 0 && !shown.includes(scenario)) return [];
    return [{ name: suite.name, classname: protocolLabel(suite), wallMs: counters.measured.wallMs, problems }];
  });
  cases.push(...shown.flatMap((scenario) => junitCasesOfTests(scenario, report.shard !== null, out)));
  for (const { file, message } of errors) {
    const problem = { kind: 'error', title: 'inconclusive', description: message, details: [] } as const;
    cases.push({ name: file, classname: 'tutti', wallMs: 0, problems: [problem] });
  }
  const notes = [
    ...weakerClaimLines(report.scenarios),
    ...waivedEntryLines(report, plainOptions(out)),
    ...gapLines(report),
  ];
  return documentOf(cases, notes, report.measured.wallMs);
}

/** The gaps in coverage that have no test case. */
function gapLines({ scenarios }: JudgedReport): readonly string[] {
  return scenarios.flatMap(({ suite, plan, counters }) => {
    const { omissions = [] } = plan ?? {};
    const lines = [...omissions.map((omission) => `reduced: ${omission}`), ...uncheckedEntryLines(counters)];
    return lines.map((line) => `${suite.name}: ${line}`);
  });
}

/** A shard leaves out the tests that it has not run, because they are those of other shards. */
function junitCasesOfTests({ suite, tests }: JudgedScenario, isShard: boolean, out: string): readonly JUnitCase[] {
  const caseOf = (test: JudgedTest): JUnitCase => {
    const { name, verdict, findings, questions, wallMs } = test;
    const own = { name, classname: suite.name, wallMs, problems: [] };
    const entries = verdict === 'failed' ? test.entries.filter(failsSearch) : test.entries;
    const title = entries.map(entryTitle).join(', ');
    if (verdict === 'inconclusive')
      return { ...own, skipped: `inconclusive: ${questions.map(questionText).join('. ')}` };
    if (verdict === 'passed') return findings.length === 0 ? own : { ...own, skipped: title };
    const details = joinedByCause(entries).flatMap((joined) => problemOfEntries(joined, out).details);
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

function problemOfEntries([entry, ...others]: readonly [JudgedEntry, ...JudgedEntry[]], out: string): Problem {
  const record = entryRecordOf(entry, { out });
  return {
    kind: 'failure',
    title: findingTitle(record.finding),
    description: record.finding.description,
    details: [
      `${entryTitle(entry)}, ${extentText(entry)}`,
      ...[comparisonText(entry)].filter(Boolean),
      ...recordLines(record, noColors),
      ...counterexampleSection(entry.failure, noColors),
      ...others.map((other) => alsoLine(other, { out })),
    ],
  };
}

function problemsOf({ scenarios }: JudgedReport, out: string): readonly SuiteProblem[] {
  return scenarios.flatMap((scenario) => problemsOfScenario(scenario, out));
}

function problemsOfScenario(scenario: JudgedScenario, out: string): readonly SuiteProblem[] {
  const { suite, entries, verdict, isAborted } = scenario;
  const ofEntries = joinedByCause(entries.filter(failsSearch)).map((joined) => problemOfEntries(joined, out));
  // A finding can end its run early and so cause coverage gaps. Do not report those gaps for a scenario that failed.
  const { questions } = verdict === 'failed' ? withoutCoverageGaps(scenario) : scenario;
  // The error of an aborted scenario is reported by itself.
  const ofQuestions = isAborted ? [] : questions.map(problemOfQuestion);
  return [...ofEntries, ...ofQuestions].map((problem) => ({ suite, ...problem }));
}
