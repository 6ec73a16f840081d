/** The evidence for a run's finding as a list. Without a finding, it has the faults and the messages around them. */
import { useMemo } from 'preact/hooks';
import { RowList } from '../../pictures/browser/row-list.tsx';
import type { RowSelection } from '../../pictures/browser/selection.ts';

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
