/** The style sheets. Canvas and SVG take their colours from the same variables. */
import { type Color, font } from './diagram.ts';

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

/** The viewer's script adds the class `live` to a run, and replaces its static SVG with an interactive canvas. */
export const pageStyle = `
:root { color-scheme: light dark; ${variables(0)} }
@media screen and (prefers-color-scheme: dark) { :root { ${variables(1)} } }
* { box-sizing: border-box; }
body { margin: 0; background: var(--paper); color: var(--ink); font: 14px/1.45 system-ui, sans-serif; overflow-wrap: anywhere; }
h1 { font-size: 17px; margin: 0; }
h2 { font-size: 14px; margin: 12px 0 4px; }
p, pre, ol, ul { margin: 4px 0; }
ol, ul { padding-left: 30px; }
li { margin-bottom: 6px; }
a { color: var(--packet); }
pre, code { font: ${font}; white-space: pre-wrap; }
small { display: block; color: var(--faint); font-size: 12px; }
table { border-collapse: collapse; width: 100%; margin: 12px 0; overflow-wrap: normal; }
th, td { border-bottom: 1px solid var(--rule); padding: 4px 12px 4px 0; text-align: left; vertical-align: top; }
details { margin-top: 12px; }
summary, ::placeholder { color: var(--faint); }
input, select, button { font: inherit; }
select { max-width: 190px; }
.good { color: var(--observation); }
.bad { color: var(--violation); }
.omitted { color: var(--fault); }
.overview, .run { padding: 12px 16px; }
.run { display: grid; gap: 8px 16px; grid-template: auto auto minmax(0, 1fr) / minmax(0, 1fr) 320px; }
* + .run { border-top: 1px solid var(--rule); }
.run header, .run form { grid-column: 1 / -1; }
.run form, .scroller, .event { display: none; }
.run svg { max-width: 100%; height: auto; }
@media screen {
  .live { height: 100vh; min-height: 480px; }
  .live header { max-height: 25vh; overflow: auto; }
  .live form { display: flex; flex-wrap: wrap; gap: 6px 14px; align-items: center; }
  .live svg { display: none; }
  .live .event { display: block; }
  .live .scroller { display: block; overflow: auto; border: 1px solid var(--rule); }
  .live canvas { position: sticky; top: 0; left: 0; display: block; cursor: pointer; }
  .live aside { display: flex; flex-direction: column; min-height: 0; }
  .live aside > * { flex: 0 1 auto; overflow: auto; }
  .live aside .event { flex: 1 0 40%; }
}
@media screen and (max-width: 900px) {
  .run { grid-template-columns: minmax(0, 1fr); }
  .live aside { height: 20vh; flex-direction: row; gap: 16px; }
  .live aside > * { flex: 1 0 40%; }
}
@media print { :root { color-scheme: light; } .run { display: block; } * + .run { break-before: page; } }
`;
