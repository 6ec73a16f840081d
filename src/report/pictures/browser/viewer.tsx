/**
 * The panes of a finding. One selected row drives them all, as in Playwright's trace viewer. Text from a run reaches
 * the page only as text nodes.
 */
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import type { DiagramData } from '../diagram-data.ts';
import { Filters, Search } from './controls.tsx';
import { EventDetails } from './event-details.tsx';
import { NodeStates } from './node-states.tsx';
import { type Filter, indicesOf, isInDiagram, type RowSelection } from './selection.ts';
import { Sequence } from './sequence.tsx';

const legend =
  'An arrow slopes from its send to the moment at which the receiver reads it; ✕ means that nobody did. ' +
  'A dashed node is down; a thick one is offline, cut off, paused or slow. ' +
  'Distance shows order, not time. Keys: arrows step, / searches.';

interface ViewerProps {
  readonly diagram: DiagramData;
  /** The rows of the finding's block, which is static HTML. They correspond to `diagram.mainRows`. */
  readonly items: readonly HTMLElement[];
}

export function Viewer({ diagram, items }: ViewerProps) {
  const { mainRows, nodes, omitted } = diagram;
  const [selected, setSelected] = useState(mainRows[0] ?? 0);
  const [filter, setFilter] = useState<Filter>({
    level: diagram.timeline.length > 1 ? 'main' : 'traffic',
    message: '',
    node: -1,
  });
  const [query, setQuery] = useState('');
  const shown = useMemo(() => indicesOf(diagram, (row) => isInDiagram(row, filter)), [diagram, filter]);
  const rowSelection: RowSelection = { diagram, selected, select: (index) => setSelected(index ?? selected) };
  useLayoutEffect(() => {
    for (const [nth, item] of items.entries()) {
      item.tabIndex = 0;
      item.ariaCurrent = String(mainRows[nth] === selected);
      item.onfocus = () => rowSelection.select(mainRows[nth]);
      item.onclick = showSelectedRow;
      item.onkeydown = ({ key }) => onKeyInBlock(key, items, nth);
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
        <small>
          <span class="warn">{omitted.join(' ')}</span> {legend}
        </small>
      </div>
      <div class="below">
        <NodeStates nodes={nodes} states={diagram.states} event={diagram.rows[selected]?.event ?? 0} />
      </div>
    </>
  );
}

/** On a narrow screen, the diagram is below the block. A click that selects text must not scroll away. */
function showSelectedRow(): void {
  if (getSelection()?.isCollapsed === false) return;
  // Preact renders the new selection before the next frame.
  requestAnimationFrame(() => document.querySelector('.sequence .exact')?.scrollIntoView({ block: 'nearest' }));
}

/** Returns false to prevent the browser's own action for the key. */
function onKeyInBlock(key: string, items: readonly HTMLElement[], nth: number): boolean {
  if (key === 'Enter') showSelectedRow();
  if (key !== 'ArrowDown' && key !== 'ArrowUp') return true;
  const target = items[key === 'ArrowDown' ? nth + 1 : nth - 1];
  target?.focus();
  return target === undefined;
}
