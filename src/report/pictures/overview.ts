/**
 * The parts of the HTML report that summarize many runs: the verdict, and each scenario's result table, coverage and
 * advice.
 */

import type { Judgement } from '../../judge/index.ts';
import type { JudgedReport, JudgedScenario } from '../../search/verdicts.ts';
import { shownScenarios, waivedEntryLines } from '../entries.ts';
import { pluralize } from '../format.ts';
import { gapsOfPass } from '../gaps.ts';
import { exercisedSections } from '../run-sections.ts';
import { protocolLabel } from '../run-text.ts';
import { verdictCounts } from '../scenario-text.ts';
import { section } from '../sections.ts';
import { type ResultTable, resultTable } from '../table.ts';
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
    : verdictCounts(scenarios);
  const questions = scenarios.flatMap(({ suite, questions }) =>
    questions.map((question) => `${only ? '' : `${suite.name}: `}${questionText(question)}`),
  );
  const gaps = scenarios.flatMap((scenario) =>
    gapsOfPass(scenario).map((gap) => (only ? gap : `${scenario.suite.name}: ${gap}`)),
  );
  return markup`<header>
<h1>${name}  ${title}${gaps.length > 0 && markup`  <span class="warn">${gaps.join('; ')}</span>`}</h1>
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
    const bounds = table
      ? [tableOf(table, linkTo), factsOf(table, scenario)]
      : terminalText(exercisedSections(scenario.counters, colors, false));
    if (scenarios.length === 1) return bounds;
    const runs = `${protocolLabel(scenario.suite)}, ${pluralize(scenario.counters.runs, 'run')}`;
    return markup`<details${(table !== null || scenario.verdict !== 'passed') && ' open'}>
<summary>${verdictOf(scenario)} <b>${scenario.suite.name}</b> <span class="faint">${runs}</span></summary>${bounds}</details>`;
  });
  const waivedLines = waivedEntryLines(report, { colors, out });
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

function factsOf({ facts, advice }: ResultTable, { counters }: JudgedScenario): Markup {
  const items = advice.map(({ text, command }) => {
    const parts = text.split('`').map((part, nth) => (nth % 2 === 0 ? part : markup`<code>${part}</code>`));
    return markup`<li>${parts} ${command && markup`<code>${command}</code>`}`;
  });
  return markup`${terminalText(facts.flatMap(({ label, lines }) => section(label, lines, colors.strong)))}
<ul>${items}</ul>
${terminalText(section('warning', counters.warnings, colors.warn))}`;
}
