/** The sequence diagram. A label wraps above its arrow, and may use the whole width. */
import { useMemo } from 'preact/hooks';
import { columnsOf, faultAt, type Row } from '../diagram-data.ts';
import { RowList } from './row-list.tsx';
import type { RowSelection } from './selection.ts';

export function Sequence({ shown, ...rowSelection }: RowSelection & { readonly shown: readonly number[] }) {
  const { diagram, selected } = rowSelection;
  // Always show the selected row, even if the filter would hide it.
  const added = shown.includes(selected) ? undefined : selected;
  const indices = useMemo(
    () => (added === undefined ? shown : [...shown, added].sort((one, other) => one - other)),
    [shown, added],
  );
  const columns = useMemo(
    () =>
      columnsOf(
        diagram,
        indices.map((index) => diagram.rows[index] as Row),
      ),
    [diagram, indices],
  );
  const percentOf = (node: number) => (node < 0 ? 0 : (100 * (columns.indexOf(node) + 0.5)) / columns.length);
  const names = (
    <div class={`names ${columns.length > maxFlatNames ? 'upright' : ''}`}>
      {columns.map((node) => (
        <b key={node} title={diagram.nodes[node]}>
          {diagram.nodes[node]}
        </b>
      ))}
    </div>
  );
  return (
    <RowList name="Diagram" indices={indices} header={names} {...rowSelection}>
      {({ node, to, label }, index) => {
        const start = percentOf(node);
        const end = percentOf(to ?? node);
        const left = `${Math.min(start, end)}%`;
        return (
          <div class="lanes">
            {columns.map((each) => (
              <i
                key={each}
                class={`lifeline ${faultAt(diagram, each, index) ?? ''}`}
                style={{ left: `${percentOf(each)}%` }}
              />
            ))}
            <span class="indent" style={{ flexBasis: left }} />
            <span class="label">{label}</span>
            {node >= 0 && <i class="dot" style={{ left: `${start}%` }} />}
            {to !== undefined && (
              <i
                class={`arrow ${end < start ? 'back' : ''}`}
                role="img"
                aria-label={`from ${diagram.nodes[node]} to ${diagram.nodes[to]}`}
                style={{ left, width: `${Math.abs(end - start)}%` }}
              />
            )}
          </div>
        );
      }}
    </RowList>
  );
}

const maxFlatNames = 14;
