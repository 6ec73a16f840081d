/** A small picture of a run, 700 pixels wide: the causes of its violation, its faults, and the messages involved. */
import { Diagram, font, type Pen, rowHeight } from './diagram.ts';
import type { DiagramData, Row } from './diagram-data.ts';
import { Markup, markup } from './markup.ts';
import { palette } from './style.ts';

const width = 700;
const maxRows = 32;
const maxNodes = 14;

/** Light colours are attributes, for viewers without style sheets. */
const darkStyle = Object.values(palette)
  .map(([light, dark]) => `[fill="${light}"]{fill:${dark}}[stroke="${light}"]{stroke:${dark}}`)
  .join('');

export function svgOf(timeline: DiagramData): Markup {
  const diagram = new Diagram(timeline, mainRows(timeline), width);
  const notes = [
    ...(diagram.indices.length < timeline.rows.length ? ['Only the main events are shown.'] : []),
    ...timeline.omitted,
  ];
  const height = diagram.height + notes.length * rowHeight;
  const shapes: Markup[] = [];
  const pen: Pen = {
    line: (points, color, isDashed) =>
      shapes.push(
        markup`<polyline points="${points.map((value) => [value, ' '])}" fill="none" stroke="${palette[color][0]}"${isDashed && markup` stroke-dasharray="4 3"`}/>\n`,
      ),
    box: (x, y, boxWidth, boxHeight, color, opacity) =>
      shapes.push(
        markup`<rect x="${x}" y="${y}" width="${boxWidth}" height="${boxHeight}" fill="${palette[color][0]}" opacity="${opacity}"/>\n`,
      ),
    dot: (x, y, color) => shapes.push(markup`<circle cx="${x}" cy="${y}" r="3" fill="${palette[color][0]}"/>\n`),
    // An outline in the background colour (`paper`) keeps text readable over lines.
    text: (x, y, text, color) =>
      shapes.push(
        markup`<text x="${x}" y="${y + 4}" fill="${palette[color][0]}" stroke="${palette.paper[0]}">${text}</text>\n`,
      ),
  };
  diagram.draw(pen, { left: 0, top: 0, width: diagram.width, height });
  for (const [nth, note] of notes.entries()) pen.text(96, diagram.height + (nth + 0.5) * rowHeight, note, 'faint');
  const style = `text{font:${font};white-space:pre;paint-order:stroke;stroke-width:4;stroke-linejoin:round}@media screen and (prefers-color-scheme:dark){${darkStyle}}`;
  return markup`<svg xmlns="http://www.w3.org/2000/svg" role="img" width="${diagram.width}" height="${height}" viewBox="0 0 ${diagram.width} ${height}" stroke-width="1.3">
<title>${timeline.rows.find(({ kind }) => kind === 'violation')?.text ?? 'The end of a run'}</title>
<style>${new Markup(style)}</style>
${shapes}</svg>\n`;
}

/** Selects rows group by group in order of importance, latest rows first, until the picture is full. */
export function mainRows(timeline: DiagramData): number[] {
  const { rows } = timeline;
  const causes = rows.filter(({ rank }) => rank === 'cause');
  // Packets and reads also carry messages that have no part in the failure.
  const messageIds = new Set(
    causes.flatMap((row) =>
      row.kind === 'packet' || row.kind === 'output' || row.messageIds.length > 1 ? [] : row.messageIds,
    ),
  );
  const nodes = new Set(causes.map(({ node }) => node));
  const isAboutMessage = (row: Row) => row.messageIds.some((messageId) => messageIds.has(messageId));
  // Events in which an involved node reports one of these messages, for example as delivered.
  const observationEvents = new Set(
    rows.flatMap((row) => (row.kind === 'observation' && isAboutMessage(row) && nodes.has(row.node) ? row.event : [])),
  );
  // The events that end a fault of a node, such as a restart.
  const endsOfFaults = new Set(timeline.spans.flatMap(({ kind, toEvent }) => (kind === 'link' ? [] : toEvent)));
  const groups: readonly ((row: Row) => boolean)[] = [
    ({ rank }) => rank === 'cause',
    (row) => row.kind === 'lost' && isAboutMessage(row) && nodes.has(row.node),
    ({ kind, event }) => kind === 'fault' || (kind !== 'observation' && endsOfFaults.has(event)),
    ({ kind, event }) => kind === 'packet' && observationEvents.has(event),
    (row) => isAboutMessage(row) && nodes.has(row.node),
    // If no message is involved: everything except idle timers and heartbeats.
    ({ rank }) => messageIds.size === 0 && rank === 'normal',
  ];
  const chosen = new Set<number>();
  const columns = new Set<number>();
  for (const [nth, isInGroup] of groups.entries()) {
    // Many faults must not push the packets out.
    const limit = nth === 1 || nth === 2 ? Math.min(maxRows, chosen.size + 8) : maxRows;
    for (let index = rows.length - 1; index >= 0 && chosen.size < limit; index--) {
      const row = rows[index] as Row;
      const sendingRow = rows[row.sentIn ?? index];
      const ends = [row.node, sendingRow?.node ?? -1];
      if (row.isBackground || (row.kind === 'output' && row.rank !== 'cause')) continue;
      if (!isInGroup(row) || new Set([...columns, ...ends]).size > maxNodes) continue;
      chosen.add(index);
      for (const node of ends) columns.add(node);
    }
  }
  return [...chosen].sort((a, b) => a - b);
}
