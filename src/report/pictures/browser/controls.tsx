/** The filters and the search of a viewer. */
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { type DiagramData, type Level, levels } from '../diagram-data.ts';
import { type Filter, matchesOf, next, previous, type RowSelection } from './selection.ts';

const levelNames: Readonly<Record<Level, string>> = {
  main: 'the main steps',
  timeline: 'all evidence',
  traffic: 'all traffic',
  all: 'also logs, disks, timers and TCP',
};

interface FiltersProps {
  readonly diagram: DiagramData;
  readonly filter: Filter;
  onFilter(filter: Filter): void;
}

export function Filters({ diagram, filter, onFilter }: FiltersProps) {
  const messages = useMemo(() => {
    const ids = new Set(diagram.rows.flatMap(({ messageIds }) => messageIds));
    return Array.from(ids, (id) => <option key={id}>{id}</option>);
  }, [diagram]);
  // The evidence has only a few events per message or node. So switch to all traffic when the user filters by one.
  const follow = (change: Partial<Filter>) =>
    onFilter({ ...filter, ...change, level: filter.level === 'all' ? 'all' : 'traffic' });
  return (
    <>
      <select
        aria-label="Events"
        value={filter.level}
        onChange={({ currentTarget }) => onFilter({ ...filter, level: currentTarget.value as Level })}
      >
        {levels.map((level) => (
          <option key={level} value={level}>
            {levelNames[level]}
          </option>
        ))}
      </select>
      <select aria-label="Message" onChange={({ currentTarget }) => follow({ message: currentTarget.value })}>
        <option value="">any message</option>
        {messages}
      </select>
      <select aria-label="Node" onChange={({ currentTarget }) => follow({ node: Number(currentTarget.value) })}>
        <option value={-1}>any node</option>
        {diagram.nodes.map((name, node) => (
          <option key={name} value={node}>
            {name}
          </option>
        ))}
      </select>
    </>
  );
}

interface SearchProps extends RowSelection {
  readonly query: string;
  onQuery(query: string): void;
}

/** Enter goes to the next match, and Shift+Enter to the previous one. Both wrap around. */
export function Search({ diagram, selected, select, query, onQuery }: SearchProps) {
  const field = useRef<HTMLInputElement>(null);
  const matches = useMemo(() => matchesOf(diagram, query), [diagram, query]);
  useLayoutEffect(() => {
    const onSlash = (event: KeyboardEvent) => {
      if (event.key !== '/' || event.target === field.current) return;
      event.preventDefault();
      field.current?.focus();
      field.current?.select();
    };
    addEventListener('keydown', onSlash);
    return () => removeEventListener('keydown', onSlash);
  }, []);
  const onKeyDown = ({ key, shiftKey }: KeyboardEvent) => {
    if (key !== 'Enter') return;
    select(shiftKey ? (previous(matches, selected) ?? matches.at(-1)) : (next(matches, selected) ?? matches[0]));
  };
  const position = matches.indexOf(selected);
  const count = position < 0 ? `${matches.length} found` : `${position + 1} of ${matches.length}`;
  return (
    <>
      <input
        ref={field}
        type="search"
        aria-label="Search"
        placeholder="Search"
        onInput={({ currentTarget }) => onQuery(currentTarget.value)}
        onKeyDown={onKeyDown}
      />
      <output>{query !== '' && count}</output>
    </>
  );
}
