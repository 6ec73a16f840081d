/** The selected event, with its whole payload. */
import { useLayoutEffect, useRef } from 'preact/hooks';
import { formatTime, type Row } from '../diagram-data.ts';
import { queryPatternOf, type RowSelection } from './selection.ts';

export function EventDetails({
  diagram: { rows, nodes },
  selected,
  select,
  query,
}: RowSelection & { readonly query: string }) {
  const { event, atUs, node, to, label, payload, counterpart } = rows[selected] as Row;
  const other = rows[counterpart ?? -1];
  const content = payload ?? other?.payload ?? label;
  const text = content === label ? label : `${label}\n\n${content}`;
  const start = query === '' ? -1 : text.search(queryPatternOf(query));
  const end = start + query.length;
  const box = useRef<HTMLPreElement>(null);
  useLayoutEffect(
    () => box.current?.scrollTo(0, (box.current.querySelector('mark')?.offsetTop ?? 0) - 40),
    [text, start],
  );
  return (
    <section class="pane event" aria-label="Event">
      <h3>
        Event {event} at {(atUs / 1e6).toFixed(6)}s{' '}
        <span class="faint">
          {nodes[node]}
          {to !== undefined && ` → ${nodes[to]}`}
        </span>
        {other && (
          <button type="button" onClick={() => select(counterpart)}>
            {to === undefined ? 'sent' : 'read'} at {formatTime(other.atUs)}
          </button>
        )}
      </h3>
      <pre ref={box}>
        {start < 0 ? text : [text.slice(0, start), <mark key="match">{text.slice(start, end)}</mark>, text.slice(end)]}
      </pre>
    </section>
  );
}
