/**
 * The parts of the HTML report that summarize many runs: the verdict, and each scenario's result table, coverage and
 * advice.
 */

import type { Judgement } from '../../judge/index.ts';
import type { JudgedReport } from '../../search/verdicts.ts';
import { shownScenarios } from '../entries.ts';
import { pluralize } from '../format.ts';
import { protocolLabel } from '../run-text.ts';
import { searchSummary } from '../search-summary.ts';
import type { ResultTable } from '../summary.ts';
import { resultTable } from '../table.ts';
import { factLines } from '../text.ts';
import { questionText, verdictInWords, verdictStyles } from '../verdict.ts';
import { type Markup, markup } from './markup.ts';
import { colors, terminalText } from './terminal-text.ts';

export interface Overview {
  readonly report: JudgedReport;
  /** The folder of failure files. */
  readonly out: string;
  /** Problems that belong to no scenario. */
  readonly notes: readonly string[];
}

/** Returns the link to a failure file's section, or undefined if the report has no such section. */
type LinkTo = (file: string) => string | undefined;

export function answerOf(name: string, { report, notes }: Overview): Markup {
  const scenarios = shownScenarios(report);
  const only = scenarios.length === 1 ? scenarios[0] : undefined;
  const title = only
    ? markup`${verdictOf(only)}  <span class="faint">${pluralize(only.counters.runs, 'run')}</span>`
    : verdictOf(report);
  const questions = scenarios.flatMap(({ suite, questions }) =>
    questions.map((question) => `${only ? '' : `${suite.name}: `}${questionText(question)}`),
  );
  return markup`<header>
<h1>${name}  ${title}</h1>
${[...notes, ...questions].map((note) => markup`<p class="warn">${note}</p>`)}
</header>`;
}

/** Renders the known findings, and each scenario's result table, coverage and advice. */
export function coverageOf({ report, out }: Overview, linkTo: LinkTo): Markup {
  const scenarios = shownScenarios(report);
  const passed = scenarios.filter(({ verdict }) => verdict === 'passed');
  const others = scenarios.filter(({ verdict }) => verdict !== 'passed');
  const parts = [...others, ...passed].map((scenario) => {
    const table = scenario.plan && resultTable(scenario, report, out);
    const bounds = table !== null && tableOf(table, linkTo);
    if (scenarios.length === 1) return bounds;
    const runs = `${protocolLabel(scenario.suite)}, ${pluralize(scenario.counters.runs, 'run')}`;
    return markup`<details${(table !== null || scenario.verdict !== 'passed') && ' open'}>
<summary>${verdictOf(scenario)} <b>${scenario.suite.name}</b> <span class="faint">${runs}</span></summary>${bounds}</details>`;
  });
  const waivedLines = factLines(searchSummary(report, { out, isVerbose: true }).facts, colors);
  return markup`${terminalText(waivedLines)}${parts.length > 0 && markup`<h2>Coverage</h2>`}${parts}`;
}

export function verdictOf({
  verdict,
  findings = [],
}: Pick<Judgement, 'verdict'> & Partial<Pick<Judgement, 'findings'>>): Markup {
  const { mark, color } = verdictStyles[verdict];
  return markup`<span class="${color}">${mark}&nbsp;${verdictInWords({ verdict, findings })}</span>`;
}

function tableOf({ title, columns, rows }: ResultTable, linkTo: LinkTo): Markup {
  const body = rows.map(({ name, cells }) => {
    const findings = cells.map(({ text, mark, files }) => markup`<td class="${mark}">${linked(text, files, linkTo)}`);
    return markup`<tr><th>${name}${findings}`;
  });
  const titles = columns.map((column) => markup`<th>${column}`);
  return markup`<div class="table"><table class="results" aria-label="${title}"><tr><td>${titles}${body}</table></div>`;
}

/** Links the finding numbers in a table cell. The cell's first words are those numbers, in the order of `files`. */
function linked(text: string, files: readonly string[], linkTo: LinkTo): Markup[] {
  return text.split(' ').map((part, nth) => {
    const file = files[nth];
    const link = file === undefined ? undefined : linkTo(file);
    return markup`${nth > 0 && ' '}${link === undefined ? part : markup`<a href="${link}">${part}</a>`}`;
  });
}
