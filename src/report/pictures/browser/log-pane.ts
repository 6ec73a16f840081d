/** The logs beside a picture, line by line at the same height. Only the visible lines are elements. */
import { type Diagram, rowHeight } from '../diagram.ts';
import type { DiagramData, Row } from '../diagram-data.ts';
import type { FoldedLog } from '../log-folds.ts';

const marks: Partial<Record<Row['kind'], string>> = { output: '|', fault: '!', violation: '✗' };

/** The golden angle keeps the colours of neighbours far apart. */
const hueStep = 137.5;

export function foldLabel({ nodes, rows }: DiagramData, fold: readonly number[]): string {
  const names = new Set(fold.map((index) => nodes[rows[index]?.node ?? -1]));
  return `▸ ${fold.length} more lines of ${[...names].join(', ')}`;
}

export class LogPane {
  readonly #box: HTMLElement;
  readonly #timeline: DiagramData;
  readonly #nameWidth: number;
  /** By the index of the row. An element lives while it is in view, so scrolling keeps the selected text. */
  readonly #lines = new Map<number, HTMLElement>();
  #folds: FoldedLog['folds'] = new Map();

  constructor(box: HTMLElement, timeline: DiagramData) {
    const printers = new Set(timeline.rows.flatMap(({ kind, node }) => (kind === 'output' ? node : [])));
    this.#box = box;
    this.#timeline = timeline;
    this.#nameWidth = Math.max(0, ...[...printers].map((node) => timeline.nodes[node]?.length ?? 0));
  }

  reset(folds: FoldedLog['folds']): void {
    this.#folds = folds;
    this.#lines.clear();
    this.#box.replaceChildren();
  }

  show(diagram: Diagram, top: number, height: number, selected: number): void {
    const first = Math.max(0, diagram.lineAt(top));
    const visible = diagram.indices.slice(first, diagram.lineAt(top + height) + 1);
    for (const [index, element] of this.#lines) {
      if (visible.includes(index)) continue;
      element.remove();
      this.#lines.delete(index);
    }
    for (const [nth, index] of visible.entries()) {
      const element = this.#lines.get(index) ?? this.#create(index);
      // Copied text has the order of the elements.
      if (this.#box.children[nth] !== element) this.#box.insertBefore(element, this.#box.children[nth] ?? null);
      element.classList.toggle('selected', index === selected);
    }
    this.#box.style.marginTop = `${diagram.yOf(first) - rowHeight / 2 - top}px`;
  }

  #create(index: number): HTMLElement {
    const element = document.createElement('div');
    this.#lines.set(index, element);
    const { kind, node, label, text, rank } = this.#timeline.rows[index] as Row;
    const fold = this.#folds.get(index);
    const mark = marks[kind];
    if (fold !== undefined) {
      element.className = 'fold';
      element.append(`${' '.repeat(this.#nameWidth)} ${foldLabel(this.#timeline, fold)}`);
    } else if (kind === 'output') {
      const name = document.createElement('span');
      name.style.color = `oklch(60% 0.13 ${200 + node * hueStep})`;
      name.append(`${this.#timeline.nodes[node]?.padEnd(this.#nameWidth)} ${mark} `);
      element.className = `output ${rank}`;
      element.append(name, text);
    } else if (mark !== undefined) {
      element.className = kind;
      element.append(`${' '.repeat(this.#nameWidth)} ${mark} ${label}`);
    }
    return element;
  }
}
