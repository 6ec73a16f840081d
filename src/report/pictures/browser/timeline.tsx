/** The long timeline of a run. */
import { useMemo } from 'preact/hooks';
import { RowList } from './row-list.tsx';
import type { RowSelection } from './selection.ts';

export function Timeline(rowSelection: RowSelection) {
  const { timeline } = rowSelection.diagram;
  const indices = useMemo(() => timeline.map(({ row }) => row), [timeline]);
  return (
    <section class="pane timeline">
      <h3>Timeline</h3>
      <RowList name="Timeline" indices={indices} {...rowSelection}>
        {(_, index) => {
          const { actor, text, source } = timeline[indices.indexOf(index)] ?? {};
          return (
            <span class="label">
              <b>{actor}</b> {text} {source && <small>{`${source.file}:${source.line}`}</small>}
            </span>
          );
        }}
      </RowList>
    </section>
  );
}
