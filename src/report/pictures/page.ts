/**
 * Builds a report as one self-contained HTML file: its summary, and a page for each finding. The URL fragment selects
 * the visible page. A script replaces that page's static diagram with the interactive viewer in `browser/`.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { shippedPath } from '../../base/installation/shipped-files.ts';
import type { FindingBlock, Summary } from '../summary.ts';
import { paragraphOf } from '../text.ts';
import type { FindingChats } from './chats/finding-chats.ts';
import { findingChatsMarkup } from './chats/window.ts';
import type { DiagramData } from './diagram-data.ts';
import { keyMarkup } from './key.ts';
import { Markup, markup } from './markup.ts';
import { type Overview, overviewMarkup } from './overview.ts';
import { blockMarkup, resultsMarkup, verdictMarkup } from './parts.ts';
import { pageStyle } from './style.ts';
import { svgOf } from './svg.ts';

/** A finding, and its run. */
export interface PageRun {
  readonly block: FindingBlock;
  /** Undefined until the run has been repeated for its picture. */
  readonly overview?: Overview | undefined;
  /** What the affected clients saw. */
  readonly chats?: FindingChats | undefined;
  /** The command line that repeats the run. A recorded history has none. */
  readonly command?: string;
  /** The path of the run's failure file. */
  readonly file?: string | undefined;
  /** If the picture is missing, the page shows the command that draws it. */
  readonly picture?: Picture | undefined;
  /** The screenshots, from `screensSvg`. Only a run with browser clients has them. */
  readonly screens?: Markup | undefined;
  /** Says that the run could not be executed again for its diagram, or that it ended differently the second time. */
  readonly warning?: string | undefined;
}

/** A diagram, as an SVG for overviews, for printing and for browsers without JavaScript, and as data for the viewer. */
interface Picture {
  readonly svg: Markup;
  readonly packed: string;
}

export function pictureOf(diagram: DiagramData): Picture {
  return { svg: svgOf(diagram, 'The main steps'), packed: gzipSync(JSON.stringify(diagram)).toString('base64') };
}

const runHeading = markup`<h2 class="scope">One run: the one that is saved for this finding</h2>`;
const searchHeading = markup`<h2 class="scope">The whole search: all of its runs together</h2>`;

/**
 * The page of a command. `runs` are those of `summary.findings`. A single finding is on the first page, with the chart
 * of its own run. Several findings are a list of links to their pages.
 */
export function pageOf(project: string, overview: Overview, runs: readonly PageRun[], summary: Summary): string {
  const title = titleOf(project, summary);
  const heading = markup`<h1>${verdictMarkup(summary.verdict)}</h1>${summary.preface?.map(warningMarkup)}`;
  const idOf = (index: number) => `finding-${index + 1}`;
  const linkTo = (file: string) => {
    const index = runs.findIndex((run) => run.file === file);
    return index < 0 ? undefined : `#${idOf(index)}`;
  };
  const [first] = runs;
  if (runs.length <= 1) {
    // A search has no chart of its own. The chart then shows the finding's run, and the results still count all runs.
    const chart = first?.overview?.chart ?? overview.chart;
    const isOfSearch = chart !== undefined && overview.chart === undefined;
    const top = overviewMarkup({ ...overview, chart }, isOfSearch ? runHeading : undefined);
    const finding = first && markup`<div id="${idOf(0)}">${runMarkup(first, undefined)}</div>`;
    const body = markup`${heading}${top}${finding}${isOfSearch && searchHeading}${resultsMarkup(summary, linkTo)}`;
    return reportOf(title, markup`<main class="run">${body}</main>`);
  }
  const items = runs.map(
    ({ block: { title, guarantee, sentences } }, index) =>
      markup`<li><a href="#${idOf(index)}">${title}</a> <small>(${guarantee})</small><p>${paragraphOf(sentences)}</p></li>\n`,
  );
  const pages = runs.map(
    (run, index) =>
      markup`<section class="run" id="${idOf(index)}"><nav><a href="#">← ${title}: all findings</a></nav>
${run.overview && overviewMarkup(run.overview)}${runMarkup(run, index + 1)}</section>\n`,
  );
  const list = markup`<ol class="finding-list">${items}</ol>`;
  const body = markup`${heading}${overviewMarkup(overview)}${list}${resultsMarkup(summary, linkTo)}`;
  return reportOf(title, markup`<main class="overview">${body}</main>\n${pages}`);
}

function runMarkup(run: PageRun, number: number | undefined): Markup {
  const { block, chats, screens, warning } = run;
  return markup`<div class="finding">
<div>${warningMarkup(warning)}${blockMarkup(block, number)}${keyMarkup}${chats && findingChatsMarkup(chats)}${screensMarkup(screens)}</div>
${diagramMarkup(run)}
</div>`;
}

function diagramMarkup({ picture, command }: PageRun): Markup | undefined {
  if (picture !== undefined)
    return markup`<div class="picture static">${picture.svg}</div><div class="viewer" data-diagram="${picture.packed}"></div>`;
  if (command === undefined) return undefined;
  return markup`<p class="picture faint">For the diagram: <code>${command} --html run.html</code></p>`;
}

function warningMarkup(warning: string | undefined): Markup | undefined {
  return warning === undefined ? undefined : markup`<p class="warn">${warning}</p>`;
}

function screensMarkup(screens: Markup | undefined): Markup | undefined {
  return screens && markup`<div class="scroll">${screens}</div>`;
}

/** Returns the page title. Omits the scenario name `tutti` (from `tutti/tutti.yaml`), because it is uninformative. */
function titleOf(project: string, { verdict: { subject } }: Summary): string {
  return subject === project || subject === 'tutti' ? project : `${project}: ${subject}`;
}

function reportOf(title: string, body: Markup): string {
  return documentOf(title, body, readFileSync(shippedPath('dist/report/pictures/viewer.js'), 'utf8'));
}

/** A page that loads nothing, and runs no other code than `script`. */
export function documentOf(title: string, body: Markup, script = ''): string {
  const hash = createHash('sha256').update(script).digest('base64');
  return markup`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; base-uri 'none'; form-action 'none'; img-src data:; style-src 'unsafe-inline'; script-src 'sha256-${hash}'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<style>${new Markup(pageStyle)}</style>
<body>
${body}
${script !== '' && markup`<script type="module">${new Markup(script)}</script>`}
</html>
`.text;
}
