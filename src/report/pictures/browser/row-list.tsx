/** A pane with rows to select. It renders only the rows near the selected one, and more on request. */
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { formatTime, type Row } from '../diagram-data.ts';
import { next, previous, type RowSelection } from './selection.ts';

interface RowListProps extends RowSelection {
  readonly name: string;
  readonly indices: readonly number[];
  readonly header?: ComponentChildren;
  /** `place` is the row's position in `indices`. */
  children(row: Row, index: number, place: number): ComponentChildren;
  /** Draws across the rendered rows, which are those from `start` to just before `end`. Each is one row of a grid. */
  overlay?(start: number, end: number): ComponentChildren;
}

/** Up to twice this many rows are rendered on each side of the selected row. */
const pageLength = 100;

export function RowList({ name, indices, header, children, overlay, diagram, selected, select }: RowListProps) {
  const box = useRef<HTMLDivElement>(null);
  const position = indices.findLastIndex((index) => index <= selected);
  const page = Math.floor(Math.max(0, position) / pageLength);
  const start = Math.max(0, (page - 1) * pageLength);
  const end = Math.min(indices.length, (page + 2) * pageLength);
  useLayoutEffect(() => scrollToSelected(box.current), [selected, indices]);

  const onKeyDown = (event: KeyboardEvent) => {
    const targets = new Map([
      ['ArrowDown', next(indices, selected)],
      ['ArrowUp', previous(indices, selected)],
      ['Home', indices[0]],
      ['End', indices.at(-1)],
    ]);
    if (event.altKey || !targets.has(event.key)) return;
    event.preventDefault();
    select(targets.get(event.key));
  };
  const more = (count: number, side: string, target: number) =>
    count > 0 && (
      <button type="button" class="more" tabIndex={-1} onClick={() => select(indices[target])}>
        {count.toLocaleString('en')} {side} rows
      </button>
    );
  return (
    <div
      class="rows"
      ref={box}
      role="listbox"
      tabIndex={0}
      aria-label={name}
      aria-activedescendant={position < 0 ? undefined : `${name}-${indices[position]}`}
      onKeyDown={onKeyDown}
    >
      {header}
      {more(start, 'earlier', start - 1)}
      <div class="grid">
        {indices.slice(start, end).map((index, nth) => {
          const row = diagram.rows[index] as Row;
          return (
            // biome-ignore lint/a11y/useKeyWithClickEvents lint/a11y/useFocusableInteractive: the list has focus and keys
            <div
              key={index}
              id={`${name}-${index}`}
              role="option"
              class={`row ${row.kind} ${index === selected ? 'exact' : ''}`}
              aria-selected={index === indices[position]}
              onClick={() => select(index)}
            >
              <time>{formatTime(row.atUs)}</time>
              {children(row, index, start + nth)}
            </div>
          );
        })}
        {overlay?.(start, end)}
      </div>
      {more(indices.length - end, 'later', end)}
    </div>
  );
}

/** Sets `scrollTop` directly, because `scrollIntoView` would also scroll the window. */
function scrollToSelected(box: HTMLElement | null): void {
  if (box === null) return;
  const { offsetTop: inGrid = 0, offsetHeight = 0 } = box.querySelector<HTMLElement>('[aria-selected=true]') ?? {};
  const offsetTop = inGrid + (box.querySelector<HTMLElement>('.grid')?.offsetTop ?? 0);
  const top = box.scrollTop + (box.querySelector<HTMLElement>('.names')?.offsetHeight ?? 0);
  const isInView = offsetTop >= top && offsetTop + offsetHeight <= box.scrollTop + box.clientHeight;
  if (!isInView) box.scrollTop = offsetTop + (offsetHeight - box.clientHeight) / 2;
}
