/** What may go wrong with outcomes and reads. */
import type { Choices } from './choices.ts';
import { altered, type Found, find, insert, pick, remove, replace } from './edit.ts';
import type { History } from './facts.ts';
import type { Mutation } from './mutations.ts';

export const answerMutations: readonly Mutation[] = [
  {
    name: 'an outcome is missing',
    breaks: 'liveness',
    apply(history, choices) {
      const outcome = pick(history, choices, 'outcome');
      return outcome && remove(history, (_, at) => at === outcome.at);
    },
  },
  {
    name: 'an outcome is unknown',
    breaks: 'liveness',
    apply(history, choices) {
      const outcome = pick(history, choices, 'outcome', (fact) => fact.outcome === 'acknowledged');
      return outcome && replace(history, outcome.at, { ...outcome.fact, outcome: 'unknown' });
    },
  },
  {
    name: 'a read is not asked for',
    breaks: 'no-stale-reads',
    apply(history, choices) {
      // The caller must ensure that each room is read back.
      const asked = pick(
        history,
        choices,
        'asked',
        ({ operation }, at) => operation.kind === 'read' && !isReadBack(history, at),
      );
      return asked && remove(history, (_, at) => at === asked.at);
    },
  },
  {
    name: 'a read returns to another client',
    breaks: 'no-stale-reads',
    apply(history, choices) {
      const page = pick(history, choices, 'readReturned');
      const others = history.setup.nodes.filter(({ id, role }) => role === 'client' && id !== page?.fact.node);
      const other = choices.pick(others);
      return page && other && replace(history, page.at, { ...page.fact, node: other.id });
    },
  },
  {
    name: 'a stale read begins without a word',
    breaks: 'no-stale-reads',
    apply(history, choices) {
      const page = pick(history, choices, 'readReturned', ({ head }, at) => head > 0 && !isReadBack(history, at));
      if (page === undefined) return undefined;
      const { read } = page.fact;
      return remove(shorter(history, page), (fact) => fact.kind === 'readStarted' && fact.read === read);
    },
  },
  {
    name: 'a client is not connected',
    breaks: 'bounded-latency',
    apply(history, choices) {
      const connected = pick(history, choices, 'connected');
      if (connected === undefined) return undefined;
      return choices.once(2)
        ? remove(history, (_, at) => at === connected.at)
        : insert(history, connected.at + 1, { kind: 'disconnected', node: connected.fact.node });
    },
  },
  {
    name: 'a read is stale',
    breaks: 'no-stale-reads',
    apply(history, choices) {
      const page = pick(history, choices, 'readReturned', ({ head }, at) => head > 0 && !isReadBack(history, at));
      return page && shorter(history, page);
    },
  },
  {
    name: 'a read brings something else',
    breaks: 'no-stale-reads',
    apply: (history, choices) =>
      otherItem(
        history,
        pick(history, choices, 'readReturned', (_, at) => !isReadBack(history, at)),
        choices,
      ),
  },
  {
    name: 'a read brings it at another position',
    breaks: 'no-stale-reads',
    apply(history, choices) {
      const page = pick(
        history,
        choices,
        'readReturned',
        ({ items }, at) => items.length > 0 && !isReadBack(history, at),
      );
      return page && replace(history, page.at, { ...page.fact, from: page.fact.from + 1 });
    },
  },
  {
    name: 'a room is read back short',
    breaks: 'persisted',
    apply(history, choices) {
      const page = pick(history, choices, 'readReturned', ({ from, items, head }, at) => {
        return isReadBack(history, at) && items.length > 0 && from + items.length > head;
      });
      return page && shorter(history, page);
    },
  },
  {
    name: 'a room is read back with an empty page',
    breaks: 'persisted',
    apply(history, choices) {
      const page = pick(
        history,
        choices,
        'readReturned',
        ({ items }, at) => isReadBack(history, at) && items.length > 0,
      );
      if (page === undefined) return undefined;
      const empty = replace(history, page.at, { ...page.fact, items: [] });
      // Nobody reads on behind an empty page.
      return { ...empty, facts: empty.facts.slice(0, page.at + 1) };
    },
  },
  {
    name: 'a room is read back with something else',
    breaks: 'persisted',
    apply: (history, choices) =>
      otherItem(
        history,
        pick(history, choices, 'readReturned', (_, at) => isReadBack(history, at)),
        choices,
      ),
  },
  {
    name: 'a room is read back without its oldest',
    breaks: 'persisted',
    apply(history, choices) {
      const page = pick(
        history,
        choices,
        'readReturned',
        ({ items }, at) => isReadBack(history, at) && items.length > 1,
      );
      if (page === undefined) return undefined;
      const { from, items, oldest } = page.fact;
      const later = { from: from + 1, items: items.slice(1), oldest: Math.max(oldest, from + 1) };
      return replace(history, page.at, { ...page.fact, ...later });
    },
  },
];

function isReadBack(history: History, at: number): boolean {
  return at > (find(history, 'settled')[0]?.at ?? history.facts.length);
}

/** The page says that the room ends one position earlier. */
function shorter(history: History, { at, fact }: Found<'readReturned'>): History {
  const head = fact.head - 1;
  const items = fact.items.slice(0, Math.max(0, head - fact.from + 1));
  return replace(history, at, { ...fact, head, items, oldest: Math.min(fact.oldest, head + 1) });
}

function otherItem(history: History, page: Found<'readReturned'> | undefined, choices: Choices): History | undefined {
  if (page === undefined || page.fact.items.length === 0) return undefined;
  const { fact, at } = page;
  const index = choices.below(fact.items.length);
  const other = fact.items[choices.below(fact.items.length)]!;
  const item = other === fact.items[index] ? altered(other) : other;
  return replace(history, at, { ...fact, items: fact.items.with(index, item) });
}
