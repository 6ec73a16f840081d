/**
 * The panes of a finding. One selected row drives them all, as in Playwright's trace viewer. Text from a run reaches
 * the page only as text nodes.
 */
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import type { DiagramData } from '../diagram-data.ts';
import { Filters, Search } from './controls.tsx';
import { EventDetails } from './event-details.tsx';
import { NodeStates } from './node-states.tsx';
import { RowList } from './row-list.tsx';
import { type Filter, indicesOf, isInDiagram, logOf, type RowSelection } from './selection.ts';
import { Sequence } from './sequence.tsx';
import { TimeBar } from './time-bar.tsx';
import { Timeline } from './timeline.tsx';

const legend =
  'The time bar is not to scale: it spreads out the steps of the timeline. ' +
  'A dashed arrow is data that the receiver did not read. A dashed node is down; a thick one is offline, cut off, paused or slow. ' +
  'Keys: Tab changes the pane, arrows step, / searches, Enter finds the next match.';

interface ViewerProps {
  readonly diagram: DiagramData;
  /** The steps of the finding's block, which is static HTML. They correspond to `diagram.mainRows`. */
  readonly steps: readonly HTMLElement[];
}

export function Viewer({ diagram, steps }: ViewerProps) {
  const { mainRows, nodes, omitted } = diagram;
  const [selected, setSelected] = useState(mainRows[0] ?? 0);
  const [filter, setFilter] = useState<Filter>({
    level: mainRows.length > 1 ? 'main' : 'traffic',
    message: '',
    node: -1,
  });
  const [query, setQuery] = useState('');
  const shown = useMemo(() => indicesOf(diagram, (row) => isInDiagram(row, filter)), [diagram, filter]);
  const logged = useMemo(() => logOf(diagram, filter), [diagram, filter]);
  const rowSelection: RowSelection = { diagram, selected, select: (index) => setSelected(index ?? selected) };
  useLayoutEffect(() => {
    for (const [nth, step] of steps.entries()) {
      step.tabIndex = 0;
      step.ariaCurrent = String(mainRows[nth] === selected);
      step.onfocus = () => rowSelection.select(mainRows[nth]);
    }
  }, [selected]);
  if (diagram.rows.length === 0) return null;
  return (
    <>
      <div class="beside">
        <section class="pane sequence">
          <div class="controls">
            <h3>Diagram</h3>
            <Filters diagram={diagram} filter={filter} onFilter={setFilter} />
            <Search query={query} onQuery={setQuery} {...rowSelection} />
          </div>
          <Sequence shown={shown} {...rowSelection} />
        </section>
        <EventDetails query={query} {...rowSelection} />
      </div>
      <div class="below">
        <TimeBar {...rowSelection} />
        <Timeline {...rowSelection} />
        <NodeStates nodes={nodes} states={diagram.states} event={diagram.rows[selected]?.event ?? 0} />
        <section class="pane logs">
          <h3>Logs and faults</h3>
          <RowList name="Logs" indices={logged} {...rowSelection}>
            {({ kind, node, label }) => (
              <span class="label">
                {kind === 'output' && <b>{nodes[node]} | </b>}
                {label}
              </span>
            )}
          </RowList>
        </section>
        <small>
          <span class="warn">{omitted.join(' ')}</span> {legend}
        </small>
      </div>
    </>
  );
}
