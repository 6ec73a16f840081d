/**
 * Draws the main steps of a run as a small sequence diagram. Rows are stacked, so vertical distance shows order and not
 * elapsed time.
 */

import { itemAt } from '../../base/lists.ts';
import { wrap } from '../width.ts';
import { type Arrow, layOutArrows, stubShare } from './arrows.ts';
import { columnsOf, type DiagramData, faultAt, formatTime, type Row } from './diagram-data.ts';
import { Markup, markup } from './markup.ts';
import { type Color, colorOfKind, darkStyleOf, font, palette } from './style.ts';

const minWidth = 560;
const minLaneWidth = 88;
const gutterWidth = 76;
const headerHeight = 28;
const lineHeight = 16;
/** From the last line of a label to its dot. */
const dotDistance = 10;
const letterWidth = 7.25;

/** An outline in the colour of the background keeps a text readable over lines. */
const style = `.timeline-picture text{font:${font};white-space:pre;paint-order:stroke;stroke-width:4}${darkStyleOf('.timeline-picture')}`;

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
  const { arrows, depthsPx } = layOutArrows(
    diagram,
    shown.map(([index]) => index),
  );
  const labels: Markup[] = [];
  const dotsY: number[] = [];
  let top = headerHeight;
  for (const [place, [index, row]] of shown.entries()) {
    const lines = wrap(row.kind === 'violation' ? `✗ ${row.label}` : row.label, maxLineLength);
    const dotY = top + lines.length * lineHeight + dotDistance;
    const bottom = dotY + itemAt(depthsPx, place);
    const labelWidth = Math.max(0, ...lines.map(({ length }) => length + 1)) * letterWidth;
    const left = Math.min(xOf(row.node) + 6, xOf(row.to ?? row.node) + 6, width - labelWidth);
    shapes.push(...columns.map((node) => lifeline(xOf(node), top, bottom, faultAt(diagram, node, index))));
    labels.push(
      text(4, top + lineHeight, formatTime(row.atUs).padStart(9), 'faint'),
      ...lines.map((line, nth) => text(left, top + (nth + 1) * lineHeight, line, colorOfKind[row.kind])),
      dot(row, xOf(row.node), dotY),
    );
    dotsY.push(dotY);
    top = bottom;
  }
  return markup`<svg xmlns="http://www.w3.org/2000/svg" class="timeline-picture" role="img" width="${width}" height="${top}" viewBox="0 0 ${width} ${top}" stroke-width="1.3">
<title>${title}</title>
<style>${new Markup(style)}</style>
<rect width="100%" height="100%" fill="${palette.paper[0]}"/>
${shapes}${arrows.map((arrow) => slope(arrow, xOf, dotsY))}${labels}</svg>\n`;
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

function dot({ node, kind }: Row, x: number, y: number): Markup {
  return markup`${node >= 0 && markup`<circle cx="${x}" cy="${y}" r="3" fill="${palette[colorOfKind[kind]][0]}"/>\n`}`;
}

function slope(arrow: Arrow, xOf: (node: number) => number, dotsY: readonly number[]): Markup {
  const { fromNode, toNode, start, end, dropPx, fate } = arrow;
  const [color] = fate === 'unread' ? palette.fault : palette.packet;
  const x1 = xOf(fromNode);
  const y1 = itemAt(dotsY, start);
  const x2 = x1 + (xOf(toNode) - x1) * (fate === 'read' ? 1 : stubShare);
  const y2 = itemAt(dotsY, end) + dropPx;
  const degrees = (Math.atan2(y2 - y1, x2 - x1) * 180) / Math.PI;
  const heads = {
    read: markup`<path d="M0 0l-9 -4v8z" transform="translate(${x2} ${y2}) rotate(${degrees})" fill="${color}"/>\n`,
    unread: markup`<path d="M${x2 - 4} ${y2 - 4}l8 8m0 -8l-8 8" stroke="${color}"/>\n`,
    open: undefined,
  };
  return markup`<line x1="${x1}" y1="${y1}" x2="${x2}" y2="${y2}" stroke="${color}"${fate !== 'read' && dashed}/>\n${heads[fate]}`;
}
