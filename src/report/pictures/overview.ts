/** The parts of a page that describe many runs: verdict and table, and the bounds and advice of each scenario. */

import { isUnwaived } from '../../judge/index.ts';
import type { Batch } from '../../run/index.ts';
import { formatCount, pluralize } from '../format.ts';
import { protocolLabel, verdictCounts } from '../run-text.ts';
import { exercisedSections, section } from '../sections.ts';
import type { ResultTable } from '../table.ts';
import { findingTexts, questionText, verdictStyles } from '../verdict.ts';
import { type Markup, markup } from './markup.ts';
import { colors, terminalText } from './terminal-text.ts';

export interface Overview {
  /** One batch per scenario. */
  readonly batches: readonly Batch[];
  /** Only a scenario with a plan has a table. */
  readonly tables?: ReadonlyMap<Batch, ResultTable>;
  /** Problems that belong to no scenario. */
  readonly notes: readonly string[];
}

/** The address of a failure file's section, if the page has one. */
type LinkTo = (file: string) => string | undefined;

export function answerOf(name: string, { batches, tables, notes }: Overview, linkTo: LinkTo): Markup {
  const only = batches.length === 1 ? batches[0] : undefined;
  const table = only && tables?.get(only);
  const held = batches.filter(({ verdict }) => verdict === 'held');
  const others = batches.filter(({ verdict }) => verdict !== 'held');
  const title = only
    ? markup`${verdictOf(only)}  <span class="faint">${pluralize(only.runs.length, 'run')}</span>`
    : verdictCounts(batches);
  const rows = [...others, ...held].map(
    (batch) =>
      markup`<tr><th>${batch.scenario}<td>${protocolLabel(batch)}<td>${formatCount(batch.runs.length)}<td>${verdictOf(batch)}`,
  );
  return markup`<header>
<h1>${name}  ${title}</h1>
${notes.map((note) => markup`<p class="warn">${note}</p>`)}
${only && problemsOf(only, table)}
${table && tableOf(table, linkTo)}
${batches.length > 1 && markup`<div class="table"><table><tr><td><th>protocol<th>runs<th>verdict${rows}</table></div>`}
</header>`;
}

export function boundsOf({ batches, tables }: Overview, linkTo: LinkTo): Markup {
  const parts = batches.map((batch) => {
    const table = tables?.get(batch);
    const bounds = table ? factsOf(table, batch) : terminalText(exercisedSections(batch.runs, colors, false));
    if (batches.length === 1) return bounds;
    return markup`<details${(table !== undefined || batch.verdict !== 'held') && ' open'}><summary>${batch.scenario}</summary>
${problemsOf(batch, table)}${table && tableOf(table, linkTo)}${bounds}</details>`;
  });
  return markup`${parts}`;
}

function verdictOf({ verdict }: Batch): Markup {
  const { mark, color } = verdictStyles[verdict];
  return markup`<span class="${color}">${mark}&nbsp;${verdict}</span>`;
}

/** A table says more than a list of findings. */
function problemsOf({ findings, questions }: Batch, table: ResultTable | undefined): Markup[] {
  const texts = table === undefined ? findingTexts(findings.filter(isUnwaived)) : [];
  return [
    ...texts.map((text) => markup`<p class="bad">${text}</p>`),
    ...questions.map((question) => markup`<p class="warn">${questionText(question)}</p>`),
  ];
}

function tableOf({ title, columns, rows }: ResultTable, linkTo: LinkTo): Markup {
  const body = rows.map(({ name, cells }) => {
    const findings = cells.map(({ text, mark, files }) => markup`<td class="${mark}">${linked(text, files, linkTo)}`);
    return markup`<tr><th>${name}${findings}`;
  });
  const titles = columns.map((column) => markup`<th>${column}`);
  return markup`<div class="table"><table class="results" aria-label="${title}"><tr><td>${titles}${body}</table></div>`;
}

/** A cell has one file for each of its numbers. */
function linked(text: string, files: readonly string[], linkTo: LinkTo): Markup[] {
  const numbers = text.split(' ');
  return (numbers.length === files.length ? numbers : [text]).map((part, nth) => {
    const link = linkTo(files[nth] ?? '');
    return markup`${nth > 0 && ' '}${link === undefined ? part : markup`<a href="${link}">${part}</a>`}`;
  });
}

function factsOf({ facts, advice, entries }: ResultTable, { runs }: Batch): Markup {
  const items = advice.map(({ text, command }) => {
    const parts = text.split('`').map((part, nth) => (nth % 2 === 0 ? part : markup`<code>${part}</code>`));
    return markup`<li>${parts} ${command && markup`<code>${command}</code>`}`;
  });
  return markup`${terminalText(facts.flatMap(({ label, lines }) => section(label, lines, colors.strong)))}
<ul>${items}</ul>
${terminalText([...section('warning', [...new Set(runs.flatMap(({ warnings }) => warnings))], colors.warn), ...entries])}`;
}
