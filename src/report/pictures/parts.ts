/** The parts of a `Summary` as HTML. `../text.ts` prints the same parts for the terminal. */
import type { SourceLine } from '../../simulator/index.ts';
import {
  type Fact,
  type FindingBlock,
  fact,
  type ResultTable,
  type Step,
  type Summary,
  type TableCell,
  type VerdictLine,
} from '../summary.ts';
import { asSentence, verdictStyles } from '../text.ts';
import { formatTime } from './diagram-data.ts';
import { type Markup, markup } from './markup.ts';
import { stateTableOf } from './state-table.ts';

/** With `link`, the title leads to the finding's own page. */
export function blockMarkup(block: FindingBlock, number?: number, link?: string): Markup {
  const { title, guarantee, cause, steps, stateTable, facts } = block;
  return markup`<article class="block">
<h2>${number !== undefined && markup`<span class="bad">${number})</span> `}${link === undefined ? title : markup`<a href="${link}">${title}</a>`} <small>(${guarantee})</small></h2>
${cause.map((text) => markup`<p class="cause">${asSentence(text)}</p>`)}
${stepsMarkup(steps)}${stateTable && stateTableOf(stateTable)}${codeFrameMarkup(block)}${factsMarkup(facts)}
</article>\n`;
}

export function stepsMarkup(steps: readonly Step[]): Markup {
  const items = steps.map(
    ({ mark, atUs, actor, text, source }) =>
      markup`<li class="${mark}"><time>${atUs !== undefined && formatTime(atUs)}</time> <b>${actor}</b> <span>${text}</span> ${source && markup`<small>${locationOf(source)}</small>`}\n`,
  );
  return markup`${items.length > 0 && markup`<ol class="steps">${items}</ol>`}`;
}

function locationOf({ file, line }: SourceLine): string {
  return `${file}:${line}`;
}

function codeFrameMarkup({ source, codeFrame }: FindingBlock): Markup | undefined {
  if (source === undefined || codeFrame === undefined) return undefined;
  const width = String(codeFrame.at(-1)?.line).length;
  const lines = codeFrame.map(({ line, text }) => {
    const code = markup`<small>${String(line).padStart(width)} |</small> ${text.replaceAll('\t', '  ')}\n`;
    return line === source.line ? markup`<mark>${code}</mark>` : markup`<span>${code}</span>`;
  });
  return markup`<figure class="code-frame"><figcaption>${locationOf(source)}</figcaption><pre>${lines}</pre></figure>`;
}

function factsMarkup(facts: readonly Fact[]): Markup {
  const items = facts.map(({ label, lines, kind }) => {
    const texts = lines.map((line) => markup`<p>${kind === 'command' ? markup`<code>${line}</code>` : line}</p>`);
    return markup`<dt class="${kind === 'warning' && 'warn'}">${label}<dd>${texts}`;
  });
  return markup`${items.length > 0 && markup`<dl>${items}</dl>`}`;
}

export function verdictMarkup({ verdict, subject, outcome }: VerdictLine): Markup {
  const { mark, color, verb } = verdictStyles[verdict];
  return markup`<span class="${color}">${mark} ${subject} ${verb}</span>${outcome !== '' && `: ${outcome}`}`;
}

/** Returns the link to the page of a failure file, if the report has that page. */
type LinkTo = (file: string) => string | undefined;

/** Renders the parts that follow the findings. */
export function resultsMarkup({ counts, tables = [], facts, next }: Summary, linkTo?: LinkTo): Markup {
  const countFacts = counts.map(({ name, text }) => ({ label: name, lines: [text] }));
  return markup`${factsMarkup(countFacts)}${tables.map((table) => tableMarkup(table, linkTo))}
${factsMarkup([...facts, ...fact('Next', next === undefined ? [] : [next], 'command')])}`;
}

function tableMarkup({ title, columns, rows }: ResultTable, linkTo?: LinkTo): Markup {
  const titles = columns.map((column) => markup`<th>${column}`);
  const body = rows.map(({ name, cells }) => markup`<tr><th>${name}${cells.map((cell) => cellMarkup(cell, linkTo))}`);
  return markup`<div class="scroll"><table class="results"><caption>${title}</caption><tr><td>${titles}${body}</table></div>`;
}

/** Links the finding numbers in a cell. The cell's first words are those numbers, in the order of `files`. */
function cellMarkup({ text, mark, files }: TableCell, linkTo?: LinkTo): Markup {
  const words = text.split(' ').map((word, nth) => {
    const file = files[nth];
    const link = file === undefined ? undefined : linkTo?.(file);
    return markup`${nth > 0 && ' '}${link === undefined ? word : markup`<a href="${link}">${word}</a>`}`;
  });
  return markup`<td class="${mark}">${words}`;
}
