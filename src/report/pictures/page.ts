/**
 * A report as one self-contained HTML file. It opens with the table and the first failure; the bounds, the advice and
 * other failures follow. With scripts, each picture is a canvas with all events. Without scripts it is a small SVG.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import type { Counterexample } from '../../failures/failure.ts';
import { type RunResult, signatureOf } from '../../run/index.ts';
import { runTitle } from '../run-text.ts';
import { exercisedSections, section } from '../sections.ts';
import { counterexampleSection, violationLines } from '../violation.ts';
import type { DiagramData } from './diagram-data.ts';
import { Markup, markup } from './markup.ts';
import { answerOf, boundsOf, type Overview } from './overview.ts';
import { pageStyle } from './style.ts';
import { mainRows, svgOf } from './svg.ts';
import { colors, inColors, terminalText } from './terminal-text.ts';

export interface PicturedRun {
  readonly result: RunResult;
  readonly timeline: DiagramData;
  readonly counterexample?: Counterexample | undefined;
  /** The command line that repeats the run. */
  readonly command?: string | undefined;
  /** Set if the run has not ended as the original one did. */
  readonly warning?: string;
}

/** Without an overview, the page is about the first run. */
export function pageOf(runs: readonly PicturedRun[], overview?: Overview): string {
  const script = viewerScript();
  const hash = createHash('sha256').update(script).digest('base64');
  const [first, ...others] = runs;
  const linkTo = (file: string) => {
    const nth = runs.findIndex(({ command }) => command?.includes(file));
    return nth < 0 ? undefined : `#run-${nth}`;
  };
  const answer = overview && answerOf(overview, linkTo);
  const firstResults = first === undefined ? [] : [first.result];
  const bounds = overview ? boundsOf(overview, linkTo) : terminalText(exercisedSections(firstResults, colors, false));
  const scenarios = new Set((overview?.batches ?? firstResults).map(({ scenario }) => scenario));
  return markup`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-${hash}'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>tutti: ${scenarios.size === 1 ? [...scenarios] : 'report'}</title>
<style>${new Markup(pageStyle)}</style>
<body>
${first ? sectionOf(first, 0, answer, bounds) : markup`<section class="plain">${answer}${bounds}</section>`}
${others.map((run, index) => sectionOf(run, index + 1))}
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

function sectionOf(run: PicturedRun, nth: number, above?: Markup, below?: Markup): Markup {
  const { timeline } = run;
  return markup`<section class="run" id="run-${nth}" data-main="${mainRows(timeline).join()}" data-timeline="${gzipSync(JSON.stringify(timeline)).toString('base64')}">
<div>${above}${storyOf(run)}</div>
${pictureOf(run)}
${below && markup`<div class="bounds">${below}</div>`}
</section>`;
}

function storyOf({ result, counterexample, command, warning }: PicturedRun): Markup {
  const [headline = colors.good('✓ held'), ...lines] = violationLines(result, colors);
  return markup`<article>
${warning && markup`<p class="warn">${warning}</p>`}
<h2>${inColors(headline.trim())}</h2>
<small>${runTitle(result)}</small>
${terminalText([
  ...lines,
  ...counterexampleSection({ ...(counterexample && { counterexample }) }, colors),
  ...section('repeat', command === undefined ? [] : [command], colors.strong),
])}
</article>`;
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

function pictureOf({ result, timeline }: PicturedRun): Markup {
  return markup`<figure>
<form>
<select name="level" aria-label="Events"><option value="main">main events<option value="more">more events<option value="all">all events</select>
<select name="message" aria-label="Message"><option value="">all messages</select>
<select name="node" aria-label="Node"><option value="">all nodes</select>
<input type="search" name="search" aria-label="Search" placeholder="Search">
<button type="button" name="end">Go to ${signatureOf(result) === undefined ? 'end' : 'violation'}</button>
</form>
<div class="scroller" tabindex="0" role="group" aria-label="Events. Use the arrow keys."><div><canvas></canvas></div></div>
${svgOf(timeline)}
<figcaption>
<small><output></output> ${timeline.omitted.join(' ')}</small>
<div class="event" aria-live="polite"><b></b><pre></pre></div>
<details><summary>Legend and keys</summary><small>${help.map((line) => markup`${line}<br>`)}</small></details>
</figcaption>
</figure>`;
}
