/**
 * Draws a timeline as a sequence diagram, on a canvas or as SVG. Nodes are columns, and each event (a `Row` of the
 * timeline) has its own line, so labels never overlap. Distances show order, not time. This file also runs in the
 * browser.
 */
import type { DiagramData, Row } from './diagram-data.ts';

/** Colours by purpose. `paper` is the background, `ink` the text, `rule` a node's line. */
export type Color = 'paper' | 'ink' | 'faint' | 'rule' | 'packet' | 'observation' | 'fault' | 'violation';

/** Coordinates are CSS pixels. */
export interface Pen {
  line(points: readonly number[], color: Color, isDashed?: boolean): void;
  box(x: number, y: number, width: number, height: number, color: Color, opacity: number): void;
  dot(x: number, y: number, color: Color): void;
  /** `x` is the left edge, `y` the middle. */
  text(x: number, y: number, text: string, color: Color): void;
}

export const font = '12px ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace';
export const rowHeight = 22;
export const headerHeight = 30;
const letterWidth = 7.25;
const gutterWidth = 92;
const maxLabelLength = 80;

const colorOfKind: Readonly<Record<Row['kind'], Color>> = {
  packet: 'packet',
  request: 'ink',
  observation: 'observation',
  step: 'faint',
  output: 'ink',
  violation: 'violation',
  copy: 'fault',
  corrupt: 'fault',
  lost: 'fault',
  fault: 'fault',
};

/** The visible part of a diagram. */
export interface Viewport {
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

/** Adds the rows in which the packets of these rows were sent. In the order of events. */
export function withSenders({ rows }: DiagramData, chosen: readonly number[]): number[] {
  return [...new Set(chosen.flatMap((index) => [rows[index]?.sentIn ?? index, index]))].sort((a, b) => a - b);
}

export function formatTime(atUs: number): string {
  return `${(atUs / 1e6).toFixed(6)}s`;
}

export class Diagram {
  readonly width: number;
  readonly height: number;
  /** Indices of the timeline's rows, by line. */
  readonly indices: readonly number[];
  readonly #timeline: DiagramData;
  readonly #rows: readonly Row[];
  /** By line: the line in which its packet was sent. */
  readonly #sentLines: readonly (number | undefined)[];
  readonly #nodes: readonly number[];
  readonly #columnWidth: number;

  /**
   * Only nodes with a row get a column. The diagram is wider than `width` if they do not fit. A row for which `labelOf`
   * gives undefined leaves its line empty.
   */
  constructor(
    timeline: DiagramData,
    chosen: readonly number[],
    width: number,
    labelOf: (row: Row, index: number) => string | undefined = ({ label }) => label,
  ) {
    const indices = withSenders(timeline, chosen);
    const isChosen = new Set(chosen);
    this.#timeline = timeline;
    this.indices = indices;
    this.#rows = indices.map((index) => {
      const row = timeline.rows[index] as Row;
      // An arrow needs a start, but a timer or a handshake there says nothing.
      if (row.isBackground && !isChosen.has(index)) return { ...row, kind: 'step', label: '', sentIn: undefined };
      const label = labelOf(row, index);
      return label === undefined ? { ...row, node: -1, label: '' } : { ...row, label };
    });
    const lines = new Map(indices.map((index, line) => [index, line]));
    this.#sentLines = this.#rows.map(({ sentIn = -1 }) => lines.get(sentIn));
    this.#nodes = [...new Set(this.#rows.map(({ node }) => node))].filter((node) => node >= 0).sort((a, b) => a - b);
    const nameLength = Math.min(16, Math.max(3, ...this.#nodes.map((node) => timeline.nodes[node]?.length ?? 0)));
    this.#columnWidth = Math.max(
      (nameLength + 1) * letterWidth,
      (width - gutterWidth) / Math.max(1, this.#nodes.length),
    );
    this.width = Math.max(width, Math.floor(gutterWidth + this.#columnWidth * this.#nodes.length));
    this.height = this.yOf(indices.length);
  }

  xOf(node: number): number {
    return gutterWidth + (this.#nodes.indexOf(node) + 0.5) * this.#columnWidth;
  }

  yOf(line: number): number {
    return headerHeight + (line + 0.5) * rowHeight;
  }

  lineAt(y: number): number {
    return Math.floor((y - headerHeight) / rowHeight);
  }

  nodeAt(x: number): number | undefined {
    return this.#nodes[Math.floor((x - gutterWidth) / this.#columnWidth)];
  }

  draw(pen: Pen, view: Viewport, selectedLine = -1): void {
    const { left, top, width, height } = view;
    const first = Math.max(0, this.lineAt(top));
    const visible = this.#rows.slice(first, this.lineAt(top + height) + 1);
    pen.box(left, top, width, height, 'paper', 1);
    for (const node of this.#nodes)
      pen.line([this.xOf(node), top, this.xOf(node), Math.min(top + height, this.height)], 'rule');
    this.#drawSpans(pen, view);
    for (let line = first; line < this.#rows.length; line++) {
      const sentLine = this.#sentLines[line];
      if (sentLine !== undefined && sentLine < first + visible.length) this.#drawArrow(pen, sentLine, line);
    }
    for (const [nth, row] of visible.entries()) this.#drawRow(pen, row, first + nth, view);
    pen.box(left, top, gutterWidth, height, 'paper', 1);
    for (const [nth, { atUs, kind }] of visible.entries()) {
      const y = this.yOf(first + nth);
      const isAtTop = first + nth === this.lineAt(top + headerHeight + rowHeight / 2);
      if (isAtTop || atUs !== this.#rows[first + nth - 1]?.atUs)
        pen.text(left + 4, y, formatTime(atUs).padStart(11), 'faint');
      const highlight = kind === 'violation' ? kind : first + nth === selectedLine ? 'packet' : undefined;
      if (highlight !== undefined) pen.box(left, y - rowHeight / 2, width, rowHeight, highlight, 0.14);
    }
    this.#drawHeader(pen, view);
  }

  #drawHeader(pen: Pen, { left, top, width }: Viewport): void {
    pen.box(left, top, width, headerHeight, 'paper', 1);
    for (const node of this.#nodes) {
      const name = shorten(this.#timeline.nodes[node] ?? '', this.#columnWidth / letterWidth);
      pen.text(this.xOf(node) - (name.length * letterWidth) / 2, top + headerHeight / 2, name, 'ink');
    }
    pen.box(left, top, gutterWidth, headerHeight, 'paper', 1);
    pen.line([left, top + headerHeight, left + width, top + headerHeight], 'rule');
  }

  /**
   * Draws the faults with a duration. A node that is down has no line. A link fault is a band, darker on the nodes that
   * are cut off.
   */
  #drawSpans(pen: Pen, view: Viewport): void {
    // Spans are in order of their starts. Each shades only the part that is not shaded yet.
    const shadedTo = new Map<string, number>();
    const shade = (x: number, top: number, width: number, height: number, opacity: number) => {
      const from = Math.max(top, shadedTo.get(`${x} ${width}`) ?? 0);
      if (from >= top + height) return;
      shadedTo.set(`${x} ${width}`, top + height);
      pen.box(x, from, width, top + height - from, 'fault', opacity);
    };
    for (const { kind, nodes, fromEvent, toEvent = Infinity } of this.#timeline.spans) {
      const top = Math.max(view.top, this.#yOfEvent(fromEvent));
      const height = Math.min(view.top + view.height, this.#yOfEvent(toEvent)) - top;
      if (height <= 0) continue;
      if (kind === 'link') shade(view.left, top, view.width, height, 0.05);
      for (const x of nodes.filter((node) => this.#nodes.includes(node)).map((node) => this.xOf(node))) {
        if (kind === 'link') shade(x - this.#columnWidth / 2, top, this.#columnWidth, height, 0.12);
        else if (kind === 'slow') shade(x - 3, top, 6, height, 0.4);
        else {
          pen.box(x - 2, top, 4, height, 'paper', 1);
          for (const y of [top, top + height]) pen.line([x - 8, y, x + 8, y], 'fault');
        }
      }
    }
  }

  /** The y of an event's line; between two lines if the event is hidden. */
  #yOfEvent(event: number): number {
    let low = 0;
    let high = this.#rows.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#rows[middle] as Row).event < event) low = middle + 1;
      else high = middle;
    }
    return this.yOf(this.#rows[low]?.event === event ? low : low - 0.5);
  }

  #senderX(line: number): number | undefined {
    const sender = this.#rows[this.#sentLines[line] ?? -1];
    return sender && this.xOf(sender.node);
  }

  /** A lost packet ends short of its receiver. */
  #markX(line: number): number {
    const { node, kind } = this.#rows[line] as Row;
    const x = this.xOf(node);
    return kind === 'lost' ? x + (Math.sign((this.#senderX(line) ?? 0) - x) * this.#columnWidth) / 3 : x;
  }

  #drawArrow(pen: Pen, sentLine: number, line: number): void {
    const { kind } = this.#rows[line] as Row;
    // The arrow starts below the other lines of the sending event, such as deliveries, and ends above its label, so
    // that it crosses little text.
    let lastLine = sentLine;
    const isOwnObservation = (row?: Row) => row?.kind === 'observation' && row.event === this.#rows[sentLine]?.event;
    while (isOwnObservation(this.#rows[lastLine + 1])) lastLine++;
    const fromX = this.#senderX(line) ?? 0;
    const fromY = this.yOf(lastLine) + 8;
    const x = this.#markX(line);
    const y = this.yOf(line) - (kind === 'lost' ? 0 : 8);
    pen.line([fromX, this.yOf(sentLine), fromX, fromY, x, y], colorOfKind[kind], kind !== 'packet');
    if (kind === 'lost') return;
    const angle = Math.atan2(y - fromY, x - fromX);
    const barb = (turn: number) => [x - 10 * Math.cos(angle + turn), y - 10 * Math.sin(angle + turn)];
    pen.line([...barb(0.35), x, y, ...barb(-0.35)], colorOfKind[kind]);
  }

  #drawRow(pen: Pen, { kind, node, label }: Row, line: number, { left, width }: Viewport): void {
    const min = left + gutterWidth + 4;
    const max = left + width - 4;
    const x = this.#markX(line);
    const y = this.yOf(line);
    const color = colorOfKind[kind];
    const hasMark = node >= 0 && kind !== 'violation';
    if (kind === 'lost') for (const side of [-4, 4]) pen.line([x - 4, y - side, x + 4, y + side], color);
    else if (hasMark) pen.dot(x, y, color);
    if (label === '') return;
    if (!hasMark) {
      pen.text(min, y, shorten(kind === 'violation' ? `✗ ${label}` : label, (max - min) / letterWidth), color);
      return;
    }
    // Away from the arrow if the label fits there, else on the wider side.
    const before = Math.min(x - 12, max);
    const after = Math.max(x + 12, min);
    const wanted = Math.min(label.length, maxLabelLength) * letterWidth;
    const prefersLeft = (this.#senderX(line) ?? 0) > x;
    const isLeft = (prefersLeft ? before - min : max - after) >= wanted ? prefersLeft : before - min > max - after;
    const text = shorten(label, Math.min(maxLabelLength, (isLeft ? before - min : max - after) / letterWidth));
    const textX = isLeft ? before - text.length * letterWidth : after;
    pen.box(textX - 2, y - 6, text.length * letterWidth + 4, 13, 'paper', 0.8);
    pen.text(textX, y, text, color);
  }
}

export function shorten(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : `${text.slice(0, Math.max(0, Math.floor(maxLength) - 1))}…`;
}
