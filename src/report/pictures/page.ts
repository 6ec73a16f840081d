/**
 * A report as one self-contained HTML file. It opens with the table and the first failure; the bounds, the advice and
 * other failures follow. With scripts, each picture is a canvas with all events, and has the logs beside it. Without
 * scripts it is a small SVG.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import type { Counterexample } from '../../failures/failure.ts';
import { type FailureReport, nameOfRun, type RunResult } from '../../run/index.ts';
import { runTitle } from '../run-text.ts';
import { exercisedSections, section } from '../sections.ts';
import { counterexampleSection, violationLines } from '../violation.ts';
import type { DiagramData, Row } from './diagram-data.ts';
import { Markup, markup } from './markup.ts';
import { answerOf, boundsOf, type Overview } from './overview.ts';
import { pageStyle } from './style.ts';
import { mainRows, svgOf } from './svg.ts';
import { colors, inColors, terminalText } from './terminal-text.ts';

export interface PageRun {
  readonly result: FailureReport & Pick<RunResult, 'scenario' | 'protocol' | 'mutant' | 'seed' | 'planned'>;
  /** From `pictureOf`. Without it, the page names the command that draws the run. */
  readonly picture?: Markup;
  /** From `screensSvg`, for a run with pages. */
  readonly screens?: Markup | undefined;
  readonly counterexample?: Counterexample | undefined;
  /** The command line that repeats the run. */
  readonly command?: string | undefined;
  /** The path of its failure file, as the table has it. */
  readonly file?: string;
  /** Set if the run has not ended as the original one did, or could not be executed again. */
  readonly warning?: string;
}

/** A page about one run. */
export function runPageOf(project: string, run: PageRun & { readonly result: RunResult }): string {
  const title = titleOf(project, [run.result.scenario]);
  const bounds = terminalText(exercisedSections([run.result], colors, false));
  return documentOf(title, [sectionOf(run, 0, false, markup`<header><h1>${title}</h1></header>`, bounds)]);
}

/** A page about many runs. `runs` are its failures. */
export function reportPageOf(project: string, runs: readonly PageRun[], overview: Overview): string {
  const [first, ...others] = runs;
  const linkTo = (file: string) => {
    const nth = runs.findIndex((run) => run.file === file);
    return nth < 0 ? undefined : `#run-${nth}`;
  };
  const scenarios = overview.batches.map(({ scenario }) => scenario);
  const title = titleOf(project, scenarios);
  const answer = answerOf(title, overview, linkTo);
  const bounds = boundsOf(overview, linkTo);
  const namesScenario = scenarios.length > 1;
  if (first === undefined) return documentOf(title, [markup`<section class="plain">${answer}${bounds}</section>`]);
  return documentOf(title, [
    sectionOf(first, 0, namesScenario, answer, bounds),
    ...others.map((run, index) => sectionOf(run, index + 1, namesScenario)),
  ]);
}

/** The scenario `tutti/tutti.yaml` is called `tutti`, which says nothing. */
function titleOf(project: string, scenarios: readonly string[]): string {
  const [only = project] = scenarios.length === 1 ? scenarios : [];
  return only === project || only === 'tutti' ? project : `${project}: ${only}`;
}

function documentOf(title: string, sections: readonly Markup[]): string {
  const script = viewerScript();
  const hash = createHash('sha256').update(script).digest('base64');
  return markup`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; img-src data:; style-src 'unsafe-inline'; script-src 'sha256-${hash}'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<style>${new Markup(pageStyle)}</style>
<body>
${sections}
<script type="module">${new Markup(script)}</script>
</html>
`.text;
}

/** The compiled modules that run in the browser, joined into one. */
function viewerScript(): string {
  return ['diagram.js', 'log-folds.js', 'browser/log-pane.js', 'browser/viewer.js']
    .map((file) => readFileSync(new URL(`../../../dist/report/pictures/${file}`, import.meta.url), 'utf8'))
    .join('\n')
    .replace(/^(import .*|\/\/# sourceMappingURL.*)$/gm, '');
}

function sectionOf(run: PageRun, nth: number, namesScenario: boolean, above?: Markup, below?: Markup): Markup {
  const { picture, command } = run;
  return markup`<section class="run">
<div class="story">${above}${storyOf(run, nth, namesScenario)}</div>
${picture ?? markup`<p class="faint">For the picture and the logs: <code>${command} --html run.html</code></p>`}
${below && markup`<div class="bounds">${below}</div>`}
</section>
`;
}

function storyOf(
  { result, counterexample, command, warning, screens }: PageRun,
  nth: number,
  namesScenario: boolean,
): Markup {
  const [headline = colors.good('✓ held'), ...lines] = violationLines(result, colors);
  const isPlanned = result.planned.length > 0;
  const title = runTitle({
    ...result,
    scenario: namesScenario ? result.scenario : '',
    seed: isPlanned ? undefined : result.seed,
  });
  return markup`<article id="run-${nth}">
${warning && markup`<p class="warn">${warning}</p>`}
<h2>${inColors(headline.trim())}</h2>
<small>${`${title}  ${isPlanned ? nameOfRun(result) : ''}`.trim()}</small>
${terminalText([
  ...lines,
  ...counterexampleSection({ ...(counterexample && { counterexample }) }, colors),
  ...section('repeat', command === undefined ? [] : [command], colors.strong),
])}${screens}
</article>`;
}

const help = [
  'Blue arrow: a packet. Cross: it is lost.',
  'Green: a node observes something, such as a delivery.',
  'Gap in a line: the node is down.',
  'Thick line: offline, paused or slow.',
  'Band: links are cut, clogged or lossy.',
  'probe-…: a message that tutti sends at the end.',
  '↑ ↓ step, ← go to the sender, → open folded lines, v to the violation',
  'm follow the message, f the node, Esc stop',
  '/ search, n next match, N previous match',
  'h show more events',
];

export function pictureOf(timeline: DiagramData): Markup {
  const has = (wanted: Row['kind']) => timeline.rows.some(({ kind }) => kind === wanted);
  return markup`<figure class="${has('output') && 'with-logs'}" data-main="${mainRows(timeline).join()}" data-timeline="${gzipSync(JSON.stringify(timeline)).toString('base64')}">
<form>
<select name="level" aria-label="Events"><option value="main">main events<option value="more">more events<option value="all">all events</select>
<select name="message" aria-label="Message"><option value="">all messages</select>
<select name="node" aria-label="Node"><option value="">all nodes</select>
<input type="search" name="search" aria-label="Search" placeholder="Search">
<button type="button" name="end">Go to ${has('violation') ? 'violation' : 'end'}</button>
</form>
<div class="scroller" tabindex="0" role="group" aria-label="Events. Use the arrow keys."><div><div class="view"><canvas></canvas><div class="logs"><b>logs</b><div><div class="lines"></div></div></div></div></div></div>
${svgOf(timeline)}
<figcaption>
<small><output></output> ${!has('output') && 'These events have no output.'} ${timeline.omitted.join(' ')}</small>
<div class="event" aria-live="polite"><b></b><pre></pre></div>
<details><summary>Legend and keys</summary><small>${help.map((line) => markup`${line}<br>`)}</small></details>
</figcaption>
</figure>`;
}
