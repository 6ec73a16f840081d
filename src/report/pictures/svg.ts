/**
 * Draws the main steps of a run as a small sequence diagram. Rows are stacked, so vertical distance shows order and not
 * elapsed time.
 */

import { wrap } from '../width.ts';
import { columnsOf, type DiagramData, faultAt, formatTime, type Row } from './diagram-data.ts';
import { Markup, markup } from './markup.ts';
import { type Color, colorOfKind, font, palette } from './style.ts';

const minWidth = 560;
const minLaneWidth = 88;
const gutterWidth = 76;
const headerHeight = 28;
const lineHeight = 16;
const markHeight = 16;
const letterWidth = 7.25;

/**
 * CSS overrides for dark mode. The light colours are SVG attributes, so that they work in viewers without CSS support.
 */
const darkStyle = Object.values(palette)
  .map(
    ([light, dark]) =>
      `.timeline-picture [fill="${light}"]{fill:${dark}}.timeline-picture [stroke="${light}"]{stroke:${dark}}`,
  )
  .join('');

/** An outline in the colour of the background keeps a text readable over lines. */
const style = `.timeline-picture text{font:${font};white-space:pre;paint-order:stroke;stroke-width:4}@media screen and (prefers-color-scheme:dark){${darkStyle}}`;

export function svgOf(diagram: DiagramData, title: string): Markup {
  const shown = [...diagram.rows.entries()].filter(([, { level }]) => level === 'main');
  const columns = columnsOf(
    diagram,
    shown.map(([, row]) => row),
  );
  const width = Math.max(minWidth, gutterWidth + columns.length * minLaneWidth);
  const maxLineLength = Math.floor((width - gutterWidth) / letterWidth) - 1;
  const xOf = (node: number) =>
    node < 0 ? gutterWidth : gutterWidth + ((columns.indexOf(node) + 0.5) * (width - gutterWidth)) / columns.length;
  const shapes = columns.map((node) => {
    const name = diagram.nodes[node] ?? '';
    return text(xOf(node) - (name.length * letterWidth) / 2, 18, name, 'ink');
  });
  let top = headerHeight;
  for (const [index, row] of shown) {
    const lines = wrap(row.kind === 'violation' ? `✗ ${row.label}` : row.label, maxLineLength);
    const bottom = top + lines.length * lineHeight + markHeight;
    const labelWidth = Math.max(0, ...lines.map(({ length }) => length + 1)) * letterWidth;
    const left = Math.min(xOf(row.node) + 6, xOf(row.to ?? row.node) + 6, width - labelWidth);
    shapes.push(
      ...columns.map((node) => lifeline(xOf(node), top, bottom, faultAt(diagram, node, index))),
      text(4, top + lineHeight, formatTime(row.atUs).padStart(9), 'faint'),
      ...lines.map((line, nth) => text(left, top + (nth + 1) * lineHeight, line, colorOfKind[row.kind])),
      markOf(row, xOf, bottom - markHeight / 2),
    );
    top = bottom;
  }
  return markup`<svg xmlns="http://www.w3.org/2000/svg" class="timeline-picture" role="img" width="${width}" height="${top}" viewBox="0 0 ${width} ${top}" stroke-width="1.3">
<title>${title}</title>
<style>${new Markup(style)}</style>
<rect width="100%" height="100%" fill="${palette.paper[0]}"/>
${shapes}</svg>\n`;
}

function text(x: number, y: number, line: string, color: Color): Markup {
  return markup`<text x="${x}" y="${y}" fill="${palette[color][0]}" stroke="${palette.paper[0]}">${line}</text>\n`;
}

const dashed = new Markup(' stroke-dasharray="4 3"');

function lifeline(x: number, top: number, bottom: number, fault: ReturnType<typeof faultAt>): Markup {
  const [color] = fault === undefined ? palette.rule : palette.fault;
  const pattern = fault === 'down' ? dashed : fault && new Markup(' stroke-width="5" opacity=".5"');
  return markup`<path d="M${x} ${top}V${bottom}" stroke="${color}"${pattern}/>\n`;
}

function markOf({ node, to, kind }: Row, xOf: (node: number) => number, y: number): Markup {
  const [color] = palette[colorOfKind[kind]];
  const dot = markup`${node >= 0 && markup`<circle cx="${xOf(node)}" cy="${y}" r="3" fill="${color}"/>\n`}`;
  if (to === undefined) return dot;
  const end = xOf(to);
  const back = 8 * Math.sign(xOf(node) - end);
  const head = kind === 'unread' ? `l${back} 8m0 -8l${-back} 8` : `m${back} 0l${-back} 4l${back} 4`;
  return markup`${dot}<path d="M${xOf(node)} ${y}H${end}" stroke="${color}"${kind === 'unread' && dashed}/>
<path d="M${end} ${y - 4}${head}" fill="none" stroke="${color}"/>\n`;
}
