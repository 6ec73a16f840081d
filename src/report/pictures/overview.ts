/**
 * The parts of the HTML report that summarize many runs: the verdict, and each scenario's result table, coverage and
 * advice.
 */

import type { Batch } from '../../run/index.ts';
import type { KnownEntry } from '../../search/entries.ts';
import type { ExplorationSummary } from '../../search/summary.ts';
import { allowedExitLines, entryLines } from '../entries.ts';
import { pluralize } from '../format.ts';
import { gapsOfPass } from '../gaps.ts';
import { exercisedSections } from '../run-sections.ts';
import { protocolLabel } from '../run-text.ts';
import { verdictCounts } from '../scenario-text.ts';
import { section } from '../sections.ts';
import type { ResultTable } from '../table.ts';
import { questionText, verdictInWords, verdictStyles } from '../verdict.ts';
import { type Markup, markup } from './markup.ts';
import { colors, terminalText } from './terminal-text.ts';

export interface Overview {
  /** One batch per scenario. */
  readonly batches: readonly Batch[];
  /** The result table of each scenario that has a test plan. */
  readonly tables?: ReadonlyMap<Batch, ResultTable>;
  readonly known: readonly KnownEntry[];
  /** A search and the folder of its failure files, used to list the findings that the base revision has too. */
  readonly search?: { readonly exploration: ExplorationSummary; readonly out: string };
  /** Problems that belong to no scenario. */
  readonly notes: readonly string[];
}

/** Returns the link to a failure file's section, or undefined if the report has no such section. */
type LinkTo = (file: string) => string | undefined;

export function answerOf(name: string, { batches, tables, notes }: Overview): Markup {
  const only = batches.length === 1 ? batches[0] : undefined;
  const title = only
    ? markup`${verdictOf(only)}  <span class="faint">${pluralize(only.runs.length, 'run')}</span>`
    : verdictCounts(batches);
  const questions = batches.flatMap(({ scenario, questions }) =>
    questions.map((question) => `${only ? '' : `${scenario}: `}${questionText(question)}`),
  );
  const gaps = batches.flatMap((batch) =>
    gapsOfPass(batch, tables?.get(batch)?.inconclusive).map((gap) => (only ? gap : `${batch.scenario}: ${gap}`)),
  );
  return markup`<header>
<h1>${name}  ${title}${gaps.length > 0 && markup`  <span class="warn">${gaps.join('; ')}</span>`}</h1>
${[...notes, ...questions].map((note) => markup`<p class="warn">${note}</p>`)}
</header>`;
}

/** Renders the known findings, and each scenario's result table, coverage and advice. */
export function coverageOf({ batches, tables, known, search }: Overview, linkTo: LinkTo): Markup {
  const passed = batches.filter(({ verdict }) => verdict === 'passed');
  const others = batches.filter(({ verdict }) => verdict !== 'passed');
  const parts = [...others, ...passed].map((batch) => {
    const table = tables?.get(batch);
    const bounds = table
      ? [tableOf(table, linkTo), factsOf(table, batch)]
      : terminalText(exercisedSections(batch.runs, colors, false));
    if (batches.length === 1) return bounds;
    const runs = `${protocolLabel(batch)}, ${pluralize(batch.runs.length, 'run')}`;
    return markup`<details${(table !== undefined || batch.verdict !== 'passed') && ' open'}>
<summary>${verdictOf(batch)} <b>${batch.scenario}</b> <span class="faint">${runs}</span></summary>${bounds}</details>`;
  });
  const options = { colors, out: search?.out ?? '.' };
  const knownLines = entryLines([], known, batches.length > 1, options);
  const ofSearch = search ? [allowedExitLines(search.exploration, options)] : [];
  const waivedLines = [knownLines, ...ofSearch].flat();
  return markup`${terminalText(waivedLines)}${parts.length > 0 && markup`<h2>Coverage</h2>`}${parts}`;
}

export function verdictOf({
  verdict,
  findings = [],
}: Pick<Batch, 'verdict'> & Partial<Pick<Batch, 'findings'>>): Markup {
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

function factsOf({ facts, advice }: ResultTable, { runs }: Batch): Markup {
  const items = advice.map(({ text, command }) => {
    const parts = text.split('`').map((part, nth) => (nth % 2 === 0 ? part : markup`<code>${part}</code>`));
    return markup`<li>${parts} ${command && markup`<code>${command}</code>`}`;
  });
  return markup`${terminalText(facts.flatMap(({ label, lines }) => section(label, lines, colors.strong)))}
<ul>${items}</ul>
${terminalText(section('warning', [...new Set(runs.flatMap(({ warnings }) => warnings))], colors.warn))}`;
}
