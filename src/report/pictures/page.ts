/**
 * Builds a report as one self-contained HTML file: the findings, the result table, and a page for each finding. The URL
 * fragment selects the visible page. A script replaces that page's static diagram with the interactive viewer in
 * `browser/`.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import type { RunResult } from '../../run/index.ts';
import { countersOf } from '../../search/totals/of-run.ts';
import { exercisedSections } from '../run-sections.ts';
import type { DiagramData } from './diagram-data.ts';
import { cardOf, findingPageOf, type PageRun } from './findings.ts';
import { Markup, markup } from './markup.ts';
import { answerOf, coverageOf, type Overview } from './overview.ts';
import { pageStyle } from './style.ts';
import { svgOf } from './svg.ts';
import { colors, terminalText } from './terminal-text.ts';

/** A page about one run. */
export function runPageOf(project: string, run: PageRun & { readonly result: RunResult }): string {
  const title = titleOf(project, [run.result.scenario]);
  const bounds = terminalText(exercisedSections(countersOf(run.result), colors, false));
  return documentOf(title, markup`<main class="run">${findingPageOf(run, markup`<nav>${title}</nav>`, bounds)}</main>`);
}

/**
 * Builds the report of many runs. `runs` are the runs to list, worst first. A run that is not `numbered` has a waived
 * finding or no finding.
 */
export function reportPageOf(project: string, runs: readonly PageRun[], overview: Overview): string {
  const idOf = (run: PageRun) => `finding-${runs.indexOf(run) + 1}`;
  const linkTo = (file: string) => {
    const run = runs.find((each) => each.file === file);
    return run && `#${idOf(run)}`;
  };
  const listOf = (heading: string, listed: readonly PageRun[]) =>
    listed.length > 0 && markup`<h2>${heading}</h2>${listed.map((run) => cardOf(run, `#${idOf(run)}`))}`;
  const findings = runs.filter(({ numbered }) => numbered !== undefined);
  const others = runs.filter(({ numbered }) => numbered === undefined);
  const scenarios = overview.report.scenarios.map(({ suite }) => suite.name);
  const title = titleOf(project, scenarios);
  const back = markup`<nav><a href="#">← ${title}: all findings</a></nav>`;
  const pages = runs.map(
    (run) => markup`<section class="run" id="${idOf(run)}">${findingPageOf(run, back)}</section>\n`,
  );
  const lists = [listOf('Findings, worst first', findings), listOf('Other runs', others)];
  const body = markup`<main class="overview">${answerOf(title, overview)}${lists}${coverageOf(overview, linkTo)}</main>`;
  return documentOf(title, markup`${body}\n${pages}`);
}

/**
 * Embeds a diagram twice: as data for the viewer, and as a static SVG for printing and for browsers without JavaScript.
 */
export function pictureOf(diagram: DiagramData): Markup {
  const packed = gzipSync(JSON.stringify(diagram)).toString('base64');
  return markup`<div class="static">${svgOf(diagram, 'The timeline')}</div><div class="viewer" data-diagram="${packed}"></div>`;
}

/** Returns the page title. Omits the scenario name `tutti` (from `tutti/tutti.yaml`), because it is uninformative. */
function titleOf(project: string, scenarios: readonly string[]): string {
  const [only = project] = scenarios.length === 1 ? scenarios : [];
  return only === project || only === 'tutti' ? project : `${project}: ${only}`;
}

function documentOf(title: string, body: Markup): string {
  const script = readFileSync(new URL('../../../dist/report/pictures/viewer.js', import.meta.url), 'utf8');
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
<script type="module">${new Markup(script)}</script>
</html>
`.text;
}
