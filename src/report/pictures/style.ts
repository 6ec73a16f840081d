/** The style sheets. Canvas and SVG take their colours from the same variables. */
import { type Color, font, headerHeight, rowHeight } from './diagram.ts';

export const palette: Readonly<Record<Color, readonly [light: string, dark: string]>> = {
  paper: ['#ffffff', '#14171c'],
  ink: ['#1f2328', '#e6edf3'],
  faint: ['#656d76', '#9198a1'],
  rule: ['#c4cbd3', '#444c56'],
  packet: ['#0b62c9', '#6cb2ff'],
  observation: ['#17753a', '#5fd07c'],
  fault: ['#b35300', '#f2a950'],
  violation: ['#c9182b', '#ff8580'],
};

const variables = (scheme: 0 | 1) =>
  Object.entries(palette)
    .map(([name, pair]) => `--${name}:${pair[scheme]};`)
    .join('');

/** The viewer's script adds the class `live` to a figure, and replaces its static SVG with an interactive canvas. */
export const pageStyle = `
:root { color-scheme: light dark; ${variables(0)} }
@media screen and (prefers-color-scheme: dark) { :root { ${variables(1)} } }
* { box-sizing: border-box; }
body { margin: 0; background: var(--paper); color: var(--ink); font: 14px/1.45 system-ui, sans-serif; overflow-wrap: anywhere; }
h1 { font-size: 20px; margin: 0 0 4px; }
h1 .faint, h2 .faint { font-size: 14px; font-weight: normal; }
h2 { font-size: 16px; margin: 0; }
h1, h2, article small { white-space: pre-wrap; }
p, pre, figure { margin: 0; }
header, .terminal, ul, details { margin: 6px 0 12px; }
header { margin-top: 0; }
ul { padding-left: 18px; }
li { margin-bottom: 4px; }
a { color: inherit; }
pre, code, .terminal { font: ${font}; line-height: 1.45; white-space: pre-wrap; }
code { display: inline-block; background: color-mix(in srgb, var(--rule) 30%, transparent); padding: 1px 3px; }
small { display: block; font-size: 12px; }
small, summary, ::placeholder, .faint { color: var(--faint); }
input, select, button { font: inherit; font-size: 13px; max-width: 130px; }
.good { color: var(--observation); }
.bad { color: var(--violation); }
.warn { color: var(--fault); }
.strong, td.bad, td.warn { font-weight: bold; }
.terminal > div { min-height: 6px; padding-left: var(--margin); text-indent: calc(-1 * var(--margin)); }
.table { overflow: auto; }
table { border-collapse: collapse; width: 100%; font-size: 13px; overflow-wrap: normal; }
th, td { border-bottom: 1px solid var(--rule); padding: 1px 6px; font-weight: normal; text-align: left; }
tr:first-child th { color: var(--faint); vertical-align: bottom; }
.results tr > * + * { text-align: center; }
.results tr > :first-child { padding-left: 0; white-space: nowrap; }
td.bad { background: color-mix(in srgb, var(--violation) 12%, transparent); }
td a:only-child { display: block; }
section { padding: 12px 16px; }
.plain { max-width: 860px; margin: auto; }
.run { display: grid; gap: 8px 24px; grid-template-columns: minmax(0, 1fr); }
.run .bounds { border-top: 1px solid var(--rule); }
* + .run { border-top: 1px solid var(--rule); }
article { scroll-margin-top: 12px; }
article:target h2 { background: color-mix(in srgb, var(--violation) 12%, transparent); }
form, .scroller, figcaption, .logs { display: none; }
.logs { position: relative; flex: 0 0 50%; min-width: 0; border-left: 1px solid var(--rule); font: ${font}; }
.logs > b { position: absolute; inset: 0 0 auto; z-index: 1; padding: 0 8px; font-weight: normal; line-height: ${headerHeight}px; background: var(--paper); border-bottom: 1px solid var(--rule); }
.logs > div { height: 100%; overflow: auto hidden; }
.lines { width: max-content; min-width: 100%; }
.lines > div { height: ${rowHeight}px; padding: 0 8px; line-height: ${rowHeight}px; white-space: pre; tab-size: 4; }
.lines .cause { font-weight: bold; }
.lines .fold { color: var(--faint); cursor: pointer; }
.lines .fault { color: var(--fault); }
.lines .selected { background: color-mix(in srgb, var(--packet) 14%, transparent); }
.lines .violation { color: var(--violation); background: color-mix(in srgb, var(--violation) 14%, transparent); }
svg { max-width: 100%; height: auto; }
@media screen {
  .run header .table:not(:has(.results)) { max-height: 40vh; }
  .live { display: flex; flex-direction: column; gap: 6px; height: 85vh; min-height: 440px; }
  .live form { display: flex; flex-wrap: wrap; gap: 6px; }
  .live svg { display: none; }
  .live .scroller { display: block; flex: 1 1 0; overflow: auto; border: 1px solid var(--rule); }
  .view { position: sticky; top: 0; left: 0; display: flex; overflow: hidden; }
  canvas { flex: none; cursor: pointer; }
  .live figcaption { display: block; height: 84px; overflow: auto; font-size: 12px; }
  .live figcaption details { margin: 0; }
}
@media screen and (min-width: 800px) {
  .with-logs .logs { display: block; }
}
@media screen and (min-width: 1100px) {
  .run:not(:has(.with-logs)) { grid-template: auto 1fr / minmax(0, 1fr) minmax(0, 1fr); row-gap: 0; }
  figure:not(.with-logs) { grid-area: 1 / 2 / 3; }
  .live:not(.with-logs) { position: sticky; top: 12px; height: calc(100vh - 24px); }
  .run:has(.with-logs) .story:has(.table) { display: grid; gap: 24px; grid-template-columns: minmax(0, 2fr) minmax(0, 3fr); }
}
@media screen and (min-width: 1800px) {
  .run:has(.with-logs) { grid-template: auto 1fr / minmax(0, 1fr) minmax(0, 2fr); row-gap: 0; }
  .run:has(.with-logs) .story:has(.table) { display: block; }
  .with-logs { grid-area: 1 / 2 / 3; }
  .live { position: sticky; top: 12px; height: calc(100vh - 24px); }
}
@media screen and (max-width: 500px) {
  section { padding: 12px 10px; }
  table { font-size: 12px; }
  th, td { padding: 2px; }
  .results tr:first-child th { writing-mode: vertical-rl; rotate: 180deg; text-align: left; vertical-align: middle; }
}
@media print { :root { color-scheme: light; } .run { display: block; } * + .run { break-before: page; } }
`;
