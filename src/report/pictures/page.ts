/**
 * A report as one self-contained HTML file. With scripts, each run is a canvas with all events. Without scripts, as in
 * an email or in print, it is a small SVG.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import type { Counterexample } from '../../failures/failure.ts';
import { type Batch, type RunResult, signatureOf } from '../../run/index.ts';
import type { Survival } from '../../search/survival.ts';
import { countsLines } from '../finding.ts';
import { checkedText, colorsAt, failureTitle, formatCount, pluralize, timelineLines } from '../index.ts';
import { formatCounts, sumCounts } from '../sections.ts';
import { resultTable } from '../table.ts';
import type { DiagramData } from './diagram-data.ts';
import { Markup, markup } from './markup.ts';
import { pageStyle } from './style.ts';
import { mainRows, svgOf } from './svg.ts';

export interface PicturedRun {
  readonly result: RunResult;
  readonly timeline: DiagramData;
  readonly counterexample?: Counterexample | undefined;
  /** The command line that repeats the run. */
  readonly command?: string | undefined;
}

/** The summary of many runs, shown above the diagrams. */
export interface Overview {
  /** One batch per scenario. */
  readonly batches: readonly Batch[];
  /** Problems that belong to no scenario, and failures without a picture. */
  readonly notes: readonly string[];
  /** The tables of which faults each system survives. `out` is the folder of failure files. */
  readonly tables?: { readonly survival: readonly Survival[]; readonly out: string };
}

export function pageOf(runs: readonly PicturedRun[], overview?: Overview): string {
  const script = viewerScript();
  const hash = createHash('sha256').update(script).digest('base64');
  return markup`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-${hash}'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>tutti: ${overview === undefined ? runs[0]?.result.scenario : 'report'}</title>
<style>${new Markup(pageStyle)}</style>
<body>
${overview && overviewOf(overview, runs)}
${runs.map(sectionOf)}
<script type="module">${new Markup(script)}</script>
</html>
`.text;
}

/** The two compiled modules that run in the browser, joined into one. */
function viewerScript(): string {
  return ['diagram.js', 'browser/viewer.js']
    .map((file) => readFileSync(new URL(`../../../dist/report/pictures/${file}`, import.meta.url), 'utf8'))
    .join('\n')
    .replace(/^(import .*|\/\/# sourceMappingURL.*)$/gm, '');
}

function overviewOf({ batches, notes, tables }: Overview, runs: readonly PicturedRun[]): Markup {
  const expected = batches.filter(({ asExpected }) => asExpected).length;
  const links = runs.map(
    ({ result }, nth) => markup`<li><a href="#run-${nth}">${result.scenario}: ${headlineOf(result)}</a>`,
  );
  return markup`<section class="overview">
<h1>${pluralize(expected, 'scenario')} as expected, ${batches.length - expected} not</h1>
${notes.map((note) => markup`<p class="omitted">${note}</p>`)}
${tables?.survival.map((survival) => survivalTable(survival, tables.out, runs))}
<ul>${links}</ul>
<table><tr><th>Scenario<th>Verdict<th>Runs<th>Faults exercised</tr>${batches.map(batchRow)}</table>
</section>`;
}

/** Each red cell links to the picture of its failure. */
function survivalTable(survival: Survival, out: string, runs: readonly PicturedRun[]): Markup {
  const { title, columns, rows, facts, advice } = resultTable(survival, out);
  const body = rows.map(({ name, runs: count, faults, cells }) => {
    const findings = cells.map(({ text, mark, file }) => {
      const nth = file ? runs.findIndex(({ command }) => command?.includes(file)) : -1;
      return markup`<td class="${mark}">${nth < 0 ? text : markup`<a class="bad" href="#run-${nth}">${text}</a>`}`;
    });
    return markup`<tr><td>${name}<td>${count}<td>${faults}${findings}</tr>`;
  });
  return markup`<h2>${title}</h2>
<table><tr>${['', 'runs', 'faults', ...columns].map((column) => markup`<th>${column}`)}</tr>${body}</table>
${facts.flatMap(({ label, lines }) => lines.map((line) => markup`<p><b>${label}</b> ${line}</p>`))}
${advice.map(({ text, command }) => markup`<p>${text} ${command && markup`<code>${command}</code>`}</p>`)}`;
}

/** The table row of one scenario. */
function batchRow(batch: Batch): Markup {
  const { scenario, verdict, asExpected, problems, runs } = batch;
  const faults = formatCounts(sumCounts(runs.map((run) => run.faults))).join(', ');
  return markup`<tr><td>${scenario}<small>${protocolOf(batch)}</small>
<td class="${asExpected ? 'good' : 'bad'}">${asExpected ? '✓' : '✗'}&nbsp;${verdict}${problems.map(({ description }) => markup`<small>${description}</small>`)}
<small>checked for ${checkedText(runs)}</small>
<td>${formatCount(runs.length)}<td>${faults || 'none'}</tr>`;
}

const help = [
  'Blue arrow: a packet. Cross: it is lost.',
  'Green: a node observes something, such as a delivery.',
  'Gap in a line: the node is down.',
  'Thick line: offline, paused or slow.',
  'Band: links are cut, clogged or lossy.',
  'probe-…: a message that tutti sends at the end.',
  '↑ ↓ step, ← go to the sender, v to the violation',
  'm follow the message, f the node, Esc stop',
  '/ search, n next match, N previous match',
  'h show more events',
];

/** One run: `timeline` is the data of its diagram, and `result.timeline` lists the events that led to its failure. */
function sectionOf({ result, timeline, counterexample, command }: PicturedRun, nth: number): Markup {
  const { scenario, seed, events, verdict } = result;
  const noColors = colorsAt(0);
  const facts = [
    signatureOf(result),
    scenario,
    protocolOf(result),
    // A run without randomness has `defaults` in place of a seed.
    seed !== 'defaults' && `seed ${seed}`,
    pluralize(events, 'event'),
  ];
  return markup`<section class="run" id="run-${nth}" data-main="${mainRows(timeline).join()}" data-timeline="${gzipSync(JSON.stringify(timeline)).toString('base64')}">
<header>
<h1><span class="${verdict === 'held' ? 'good' : 'bad'}">${failureTitle(result)}:</span> ${headlineOf(result)}</h1>
<small>${facts.filter(Boolean).join(' · ')}</small>
<p><small>${countsLines(result.counts).join(' · ')} · checked for ${checkedText([result])}</small></p>
${command && markup`<code>${command}</code>`}
${timeline.omitted.length > 0 && markup`<p class="omitted">${timeline.omitted.join(' ')}</p>`}
</header>
<form>
<label>Show <select name="level"><option value="main">main events<option value="more">more events<option value="all">heartbeats, timers too</select></label>
<label>Message <select name="message"><option value="">all</select></label>
<label>Node <select name="node"><option value="">all</select></label>
<input type="search" name="search" aria-label="Search" placeholder="Search, then Enter">
<button type="button" name="end">Go to ${signatureOf(result) === undefined ? 'end' : 'violation'}</button>
<output name="status"></output>
</form>
<div class="scroller" tabindex="0" role="group" aria-label="Events. Use the arrow keys."><div><canvas></canvas></div></div>
${svgOf(timeline)}
<aside>
${
  result.timeline.length > 0 &&
  markup`<details open><summary>Timeline</summary>${timelineLines(result, noColors).map((line) => markup`<div><small>${line}</small></div>`)}</details>`
}
${counterexample && elementsOf(counterexample)}
<div class="event"><h2></h2><pre aria-live="polite"></pre>
<details><summary>Legend and keys</summary><small>${help.map((line) => markup`${line}<br>`)}</small></details></div>
</aside>
</section>`;
}

const maxElements = 30;

/** Lists the elements of a shrunk failure. */
function elementsOf({ elements, isMinimal }: Counterexample): Markup {
  const items = elements
    .slice(0, maxElements)
    .map(
      ({ description, resultWithout }) =>
        markup`<li>${description}${resultWithout && markup`<small>without this: ${resultWithout}</small>`}`,
    );
  return markup`<div><h2>The failure needs ${!isMinimal && 'at most '}${pluralize(elements.length, 'element')}</h2>
<ol>${items}</ol>${elements.length > maxElements && `and ${formatCount(elements.length - maxElements)} more`}</div>`;
}

function headlineOf({ violations, reason }: RunResult): string {
  return violations[0]?.description ?? reason ?? 'every guarantee was kept';
}

function protocolOf({ protocol, mutant }: Pick<Batch, 'protocol' | 'mutant'>): string {
  return mutant === null ? protocol : `${protocol}+${mutant}`;
}
