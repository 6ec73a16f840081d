/** The parts of a `Summary` as HTML. `../text.ts` prints the same parts for the terminal. */
import type { CodeFrame } from '../../run/evidence.ts';
import type { SourceLine } from '../../simulator/index.ts';
import {
  type BlockRow,
  type Fact,
  type FindingBlock,
  fact,
  omissionText,
  type ResultTable,
  type Summary,
  type TableCell,
  type VerdictLine,
} from '../summary.ts';
import { paragraphOf, verdictStyles } from '../text.ts';
import { formatTime } from './diagram-data.ts';
import { type Markup, markup } from './markup.ts';
import { stateTableOf } from './state-table.ts';

export function blockMarkup(block: FindingBlock, number?: number): Markup {
  const { title, guarantee, sentences, paths, race, steps, stateTable, custody, connections, codeFrame, facts } = block;
  const omission = omissionText(block);
  const notes = connections.map(({ text, requests }) => markup`<p>${text}</p>${rowsMarkup(requests)}`);
  return markup`<article class="block">
<h2>${number !== undefined && markup`<span class="bad">${number})</span> `}${title} <small>(${guarantee})</small></h2>
<p class="sentences">${paragraphOf(sentences)}</p>
${paths && rowsMarkup(paths.rows, paths.columns)}${race ? raceMarkup(race.columns, steps) : rowsMarkup(steps)}${omission && markup`<p class="faint">${omission}</p>`}
${stateTable && stateTableOf(stateTable)}${factsMarkup(custody.map(({ node, text }) => ({ label: node, lines: [text] })))}
${notes}${codeFrame && codeFrameMarkup(codeFrame)}${factsMarkup(facts)}
</article>\n`;
}

/** With `columns`, each row has a cell for each of them, in place of its time. */
function rowsMarkup(steps: readonly BlockRow[], columns?: readonly string[]): Markup {
  const cellsOf = (texts: readonly string[]) => texts.map((text) => markup`<time>${text}</time> `);
  const items = steps.map(
    ({ mark, atUs, cells = [atUs === undefined ? '' : formatTime(atUs)], actor, text, source }) => {
      const location = source && markup`<small>${locationOf(source)}</small>`;
      return markup`<li class="${mark}">${cellsOf(cells)}<b>${actor}</b> <span>${text}</span> ${location}</li>\n`;
    },
  );
  const heading = columns && markup`<div class="heading">${cellsOf(columns)}</div>`;
  return markup`${items.length > 0 && markup`<ol class="steps${columns && ' paths'}">${heading}${items}</ol>`}`;
}

function raceMarkup(columns: readonly string[], steps: readonly BlockRow[]): Markup {
  const items = steps.map(({ mark, atUs = 0, actor, text, source, column, isDuringHold }) => {
    const location = source && markup`<small>${locationOf(source)}</small>`;
    const bar = isDuringHold && '┆ ';
    const cell = markup`${actor !== '' && markup`<b>${actor}</b> `}${text} ${location}`;
    const cells =
      column === 1
        ? markup`<p>${bar}</p><p>${cell}</p>`
        : markup`<p>${bar}${cell}</p>${column === 0 && markup`<p></p>`}`;
    return markup`<li class="${mark}"><time>${formatTime(atUs)}</time> ${cells}</li>\n`;
  });
  const heading = columns.map((text) => markup`<b>${text}</b> `);
  return markup`<ol class="steps race"><div class="heading">${heading}</div>${items}</ol>`;
}

function locationOf({ file, line }: SourceLine): string {
  return `${file}:${line}`;
}

function codeFrameMarkup({ source, lines: codeFrame }: CodeFrame): Markup {
  const width = String(codeFrame.at(-1)?.line).length;
  const lines = codeFrame.map(({ line, text }) => {
    const code = markup`<small>${String(line).padStart(width)} |</small> ${text.replaceAll('\t', '  ')}\n`;
    return line === source.line ? markup`<mark>${code}</mark>` : markup`<span>${code}</span>`;
  });
  return markup`<figure class="code-frame"><figcaption>${locationOf(source)}</figcaption><pre>${lines}</pre></figure>`;
}

export function factsMarkup(facts: readonly Fact[]): Markup {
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
  const details = facts.filter(({ isDetail }) => isDetail);
  const main = [
    ...facts.filter(({ isDetail }) => !isDetail),
    ...fact('Next', next === undefined ? [] : [next], 'command'),
  ];
  return markup`${factsMarkup(countFacts)}${tables.map((table) => tableMarkup(table, linkTo))}
${factsMarkup(main)}${details.length > 0 && markup`<details><summary>Details</summary>${factsMarkup(details)}</details>`}`;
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
