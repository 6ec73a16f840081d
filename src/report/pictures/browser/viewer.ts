/**
 * The browser script of an HTML report. The browser scrolls an empty box as large as the diagram, and a canvas of the
 * window's size shows the visible part. Text from a run reaches the page only as `textContent` or as pixels.
 */
import { type Color, Diagram, font, formatTime, headerHeight, type Pen, rowHeight, withSenders } from '../diagram.ts';
import type { DiagramData, Row } from '../diagram-data.ts';
import { type FoldedLog, foldLog } from '../log-folds.ts';
import { foldLabel, LogPane } from './log-pane.ts';

interface Controls {
  readonly message: HTMLSelectElement;
  readonly node: HTMLSelectElement;
  /** The rows to show: `main` (the few most important), `more` (all but idle timers and heartbeats), or `all`. */
  readonly level: HTMLSelectElement;
  readonly search: HTMLInputElement;
  readonly end: HTMLButtonElement;
}

class Viewer {
  readonly #figure: HTMLElement;
  readonly #timeline: DiagramData;
  readonly #controls: Controls;
  readonly #scroller: HTMLElement;
  readonly #canvas: HTMLCanvasElement;
  readonly #mainRows: ReadonlySet<number>;
  readonly #log: LogPane;
  /** The rows of the folds that the reader has opened. */
  readonly #unfolded = new Set<number>();
  #folds: FoldedLog['folds'] = new Map();
  #diagram: Diagram;
  /** The index of the selected row (a line of the diagram). No filter hides it. */
  #selected: number;

  constructor(figure: HTMLElement, timeline: DiagramData) {
    const { rows, nodes } = timeline;
    this.#figure = figure;
    this.#timeline = timeline;
    this.#controls = this.#find<HTMLFormElement>('form').elements as unknown as Controls;
    this.#scroller = this.#find('.scroller');
    this.#canvas = this.#find('canvas');
    this.#log = new LogPane(this.#find('.lines'), timeline);
    this.#diagram = new Diagram(timeline, [], 0);
    this.#selected = rows.at(-1)?.kind === 'violation' ? rows.length - 1 : 0;
    this.#mainRows = new Set(figure.dataset.main?.split(',').map(Number));
    this.#controls.level.value = this.#selected === 0 ? 'more' : 'main';
    for (const messageId of new Set(rows.flatMap(({ messageIds }) => messageIds)))
      this.#controls.message.add(new Option(messageId));
    for (const [node, name] of nodes.entries()) this.#controls.node.add(new Option(name, String(node)));
  }

  start(): void {
    const { message, node, level, end } = this.#controls;
    // This CSS class replaces the static SVG with the canvas.
    this.#figure.classList.add('live');
    for (const control of [message, node, level]) control.onchange = () => this.#buildNodeLayout();
    end.onclick = () => this.#reveal(this.#timeline.rows.length - 1);
    this.#find('form').onsubmit = (event) => {
      event.preventDefault();
      this.#search(1);
    };
    this.#figure.onkeydown = (event) => this.#onKey(event);
    this.#scroller.onscroll = () => this.#paint();
    const view = this.#find('.view');
    view.onmousemove = (event) => this.#describe(this.#rowUnder(event) ?? this.#selected);
    view.onmouseleave = () => this.#describe(this.#selected);
    view.onclick = (event) => this.#onClick(event);
    matchMedia('(prefers-color-scheme: dark)').onchange = () => this.#paint();
    new ResizeObserver(() => requestAnimationFrame(() => this.#buildNodeLayout())).observe(this.#scroller);
    this.#buildNodeLayout();
  }

  #find<Found extends HTMLElement>(selector: string): Found {
    return this.#figure.querySelector(selector) as Found;
  }

  #onClick(event: MouseEvent): void {
    const index = this.#rowUnder(event);
    if (index !== undefined) this.#open(index);
    else if (event.target === this.#canvas && event.offsetY < headerHeight)
      this.#follow(this.#controls.node, this.#diagram.nodeAt(event.offsetX + this.#scroller.scrollLeft));
  }

  /** Selects a row, and opens its fold if it has one. */
  #open(index: number): void {
    const fold = this.#folds.get(index);
    for (const each of fold ?? []) this.#unfolded.add(each);
    if (fold === undefined) this.#select(index);
    else this.#reveal(index);
  }

  #onKey(event: KeyboardEvent): void {
    const { message, node, level, search, end } = this.#controls;
    const isTyping = event.target === search || event.target instanceof HTMLSelectElement;
    if (event.ctrlKey || event.metaKey || event.altKey || (isTyping && event.key !== 'Escape')) return;
    const row = this.#timeline.rows[this.#selected];
    const { indices } = this.#diagram;
    const step = (by: number) => () => this.#select(indices[indices.indexOf(this.#selected) + by]);
    const actions: Record<string, () => void> = {
      ArrowDown: step(1),
      j: step(1),
      ArrowUp: step(-1),
      k: step(-1),
      ArrowLeft: () => this.#reveal(row?.sentIn ?? this.#selected),
      ArrowRight: () => this.#open(this.#selected),
      m: () => this.#follow(message, row?.messageIds[0]),
      f: () => this.#follow(node, row?.node === -1 ? undefined : row?.node),
      h: () => {
        level.selectedIndex = (level.selectedIndex + 1) % level.length;
        this.#buildNodeLayout();
      },
      v: () => end.click(),
      n: () => this.#search(1),
      N: () => this.#search(-1),
      '/': () => search.select(),
      Escape: () => {
        this.#scroller.focus();
        if (isTyping) return;
        message.value = '';
        this.#follow(node, undefined);
      },
    };
    if (!(event.key in actions)) return;
    event.preventDefault();
    actions[event.key]?.();
  }

  /** Filters by a message or a node. Choosing the same one again clears the filter. */
  #follow(select: HTMLSelectElement, value: string | number = ''): void {
    select.value = select.value === String(value) ? '' : String(value);
    this.#buildNodeLayout();
  }

  /** Searches hidden rows too, and wraps around. */
  #search(direction: 1 | -1): void {
    const wanted = this.#controls.search.value.toLowerCase();
    if (wanted === '') return;
    const matches = this.#timeline.rows.flatMap(({ label, text }, index) =>
      `${label} ${text}`.toLowerCase().includes(wanted) ? index : [],
    );
    const inOrder = direction === 1 ? matches : matches.toReversed();
    const next = inOrder.find((index) => (index - this.#selected) * direction > 0) ?? inOrder[0];
    if (next !== undefined) this.#reveal(next);
    this.#find('output').textContent =
      next === undefined ? 'No match.' : `Match ${matches.indexOf(next) + 1} of ${matches.length}.`;
  }

  #reveal(index: number): void {
    this.#selected = index;
    this.#buildNodeLayout();
  }

  /** Beside only a few events, the output in between is folded. */
  #chooseRows(): FoldedLog {
    const { rows } = this.#timeline;
    const message = this.#controls.message.value;
    const node = this.#controls.node.value;
    const level = this.#controls.level.value;
    const isMain = level === 'main' && node === '';
    const isShown = (row: Row, index: number) => {
      if (index === this.#selected || row.kind === 'violation') return true;
      if (node !== '' && row.node >= 0 && ![row.node, rows[row.sentIn ?? -1]?.node].includes(Number(node)))
        return false;
      if (row.kind === 'output') return true;
      if (message !== '') return row.kind === 'fault' || row.messageIds.includes(message);
      return isMain ? this.#mainRows.has(index) : level === 'all' || row.rank !== 'routine';
    };
    const chosen = rows.flatMap((row, index) => (isShown(row, index) ? index : []));
    if (!isMain && message === '') return { indices: chosen, folds: new Map() };
    const outputs = chosen.filter((index) => rows[index]?.kind === 'output');
    const events = chosen.filter((index) => rows[index]?.kind !== 'output');
    const isKept = (index: number) =>
      index === this.#selected ||
      this.#unfolded.has(index) ||
      (message === '' ? this.#mainRows.has(index) : rows[index]?.messageIds.includes(message) === true);
    const { indices, folds } = foldLog(rows, new Set(withSenders(this.#timeline, events)), outputs, isKept);
    return { indices: [...events, ...indices], folds };
  }

  /** 0 without output, and on a narrow screen. The picture then has the output. */
  get #logWidth(): number {
    return this.#find('.logs').offsetWidth;
  }

  #buildNodeLayout(): void {
    const { clientWidth, clientHeight } = this.#scroller;
    Object.assign(this.#find('.view').style, { width: `${clientWidth}px`, height: `${clientHeight}px` });
    const logWidth = this.#logWidth;
    const { indices: chosen, folds } = this.#chooseRows();
    const labelOf = ({ kind, label }: Row, index: number) => {
      const fold = folds.get(index);
      if (kind === 'output' && logWidth > 0) return undefined;
      return fold === undefined ? label : foldLabel(this.#timeline, fold);
    };
    this.#folds = folds;
    this.#log.reset(folds);
    this.#diagram = new Diagram(this.#timeline, chosen, clientWidth - logWidth, labelOf);
    const { width, height, indices } = this.#diagram;
    Object.assign(this.#find('.scroller > div').style, {
      width: `${width + logWidth}px`,
      height: `${height}px`,
      minHeight: '100%',
    });
    this.#find('output').textContent = `${indices.length} of ${this.#timeline.rows.length} rows.`;
    this.#select(this.#selected);
  }

  #select(index = this.#selected): void {
    this.#selected = index;
    const { scrollTop, scrollLeft, clientHeight } = this.#scroller;
    const clientWidth = this.#scroller.clientWidth - this.#logWidth;
    const x = this.#diagram.xOf(this.#timeline.rows[index]?.node ?? -1);
    const y = this.#diagram.yOf(this.#diagram.indices.indexOf(index));
    const isInView = y - rowHeight / 2 >= scrollTop + headerHeight && y + rowHeight / 2 <= scrollTop + clientHeight;
    if (!isInView) this.#scroller.scrollTop = y - clientHeight / 2;
    if (Math.abs(x - scrollLeft - clientWidth / 2) > clientWidth / 3) this.#scroller.scrollLeft = x - clientWidth / 2;
    this.#describe(index);
    this.#paint();
  }

  #rowUnder({ clientY }: MouseEvent): number | undefined {
    const offsetY = clientY - this.#canvas.getBoundingClientRect().top;
    return offsetY < headerHeight
      ? undefined
      : this.#diagram.indices[this.#diagram.lineAt(offsetY + this.#scroller.scrollTop)];
  }

  #describe(index: number): void {
    const row = this.#timeline.rows[index];
    if (row === undefined) return;
    const sent = this.#timeline.rows[row.sentIn ?? -1];
    const origin = sent === undefined ? [] : [`sent in event ${sent.event} at ${formatTime(sent.atUs)}`];
    this.#find('.event b').textContent = `Event ${row.event} at ${formatTime(row.atUs)}`;
    this.#find('.event pre').textContent = [...origin, row.text].join('\n');
  }

  #paint(): void {
    const { scrollLeft: left, scrollTop: top, clientHeight: height } = this.#scroller;
    const width = this.#scroller.clientWidth - this.#logWidth;
    const canvas = this.#canvas;
    const size = { width: Math.round(width * devicePixelRatio), height: Math.round(height * devicePixelRatio) };
    if (canvas.width !== size.width || canvas.height !== size.height) Object.assign(canvas, size);
    Object.assign(canvas.style, { width: `${width}px`, height: `${height}px` });
    const context = canvas.getContext('2d', { alpha: false }) as CanvasRenderingContext2D;
    context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, -left * devicePixelRatio, -top * devicePixelRatio);
    this.#diagram.draw(canvasPen(context), { left, top, width, height }, this.#diagram.indices.indexOf(this.#selected));
    this.#log.show(this.#diagram, top, height, this.#selected);
  }
}

function canvasPen(context: CanvasRenderingContext2D): Pen {
  const style = getComputedStyle(document.documentElement);
  const use = (color: Color, lineWidth = 1.3, globalAlpha = 1) => {
    const value = style.getPropertyValue(`--${color}`);
    Object.assign(context, { fillStyle: value, strokeStyle: value, lineWidth, globalAlpha }).beginPath();
  };
  Object.assign(context, { font, lineJoin: 'round' });
  return {
    line(points, color, isDashed) {
      use(color);
      context.setLineDash(isDashed ? [4, 3] : []);
      for (let index = 0; index < points.length; index += 2)
        context.lineTo(points[index] as number, points[index + 1] as number);
      context.stroke();
      context.setLineDash([]);
    },
    box(x, y, width, height, color, opacity) {
      use(color, 0, opacity);
      context.fillRect(x, y, width, height);
    },
    dot(x, y, color) {
      use(color);
      context.arc(x, y, 3, 0, 2 * Math.PI);
      context.fill();
    },
    text(x, y, text, color) {
      // An outline in the background colour keeps the text readable over lines.
      use('paper', 4);
      context.strokeText(text, x, y + 4);
      use(color);
      context.fillText(text, x, y + 4);
    },
  };
}

/** The page holds each timeline as JSON, compressed with gzip, in base64. */
function unpack(base64: string): Promise<DiagramData> {
  const bytes = Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0));
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'))).json();
}

for (const figure of document.querySelectorAll<HTMLElement>('figure')) {
  new Viewer(figure, await unpack(figure.dataset.timeline ?? '')).start();
}
