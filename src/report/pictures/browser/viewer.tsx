/**
 * The panes of a finding. One selected row drives them all, as in Playwright's trace viewer. Text from a run reaches
 * the page only as text nodes.
 */
import { useMemo, useState } from 'preact/hooks';
import type { DiagramData } from '../diagram-data.ts';
import { Filters, Search } from './controls.tsx';
import { EventDetails } from './event-details.tsx';
import { NodeStates } from './node-states.tsx';
import { RowList } from './row-list.tsx';
import { type Filter, indicesOf, isInDiagram, logOf, type RowSelection } from './selection.ts';
import { Sequence } from './sequence.tsx';
import { TimeBar } from './time-bar.tsx';

const legend =
  'The time bar is not to scale: it spreads out the steps of the timeline. ' +
  'A dashed arrow is data that the receiver did not read. A dashed node is down; a thick one is offline, cut off, paused or slow. ' +
  'Keys: Tab changes the pane, arrows step, / searches, Enter finds the next match.';

export function Viewer({ diagram }: { readonly diagram: DiagramData }) {
  const { timeline, nodes, omitted } = diagram;
  const [selected, setSelected] = useState(timeline[0]?.row ?? 0);
  const [filter, setFilter] = useState<Filter>({
    level: timeline.length > 1 ? 'timeline' : 'traffic',
    message: '',
    node: -1,
  });
  const [query, setQuery] = useState('');
  const steps = useMemo(() => timeline.map(({ row }) => row), [timeline]);
  const shown = useMemo(() => indicesOf(diagram, (row) => isInDiagram(row, filter)), [diagram, filter]);
  const logged = useMemo(() => logOf(diagram, filter), [diagram, filter]);
  const rowSelection: RowSelection = { diagram, selected, select: (index) => setSelected(index ?? selected) };
  if (diagram.rows.length === 0) return null;
  return (
    <>
      <TimeBar {...rowSelection} />
      <section class="pane timeline">
        <h3>Timeline</h3>
        <RowList name="Timeline" indices={steps} {...rowSelection}>
          {(_, index) => <span class="label">{timeline[steps.indexOf(index)]?.text}</span>}
        </RowList>
      </section>
      <section class="pane sequence">
        <div class="controls">
          <h3>Diagram</h3>
          <Filters diagram={diagram} filter={filter} onFilter={setFilter} />
          <Search query={query} onQuery={setQuery} {...rowSelection} />
        </div>
        <Sequence shown={shown} {...rowSelection} />
      </section>
      <NodeStates nodes={nodes} states={diagram.states} event={diagram.rows[selected]?.event ?? 0} />
      <EventDetails query={query} {...rowSelection} />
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
    </>
  );
}
