/** What replicas may do wrong with a room's sequence, and with their disks. */
import type { Message } from '../../../src/contract/index.ts';
import type { Choices } from './choices.ts';
import { altered, exchange, find, insert, move, pick, remove, replace } from './edit.ts';
import type { Fact, History } from './facts.ts';
import type { Mutation } from './mutations.ts';

export const logMutations: readonly Mutation[] = [
  {
    name: 'a replica skips a position',
    breaks: 'ordered',
    apply(history, choices) {
      const applied = pick(history, choices, 'applied');
      return applied && remove(history, (_, at) => at === applied.at);
    },
  },
  {
    name: 'a replica applies twice',
    breaks: 'ordered',
    apply(history, choices) {
      const applied = pick(history, choices, 'applied');
      return applied && insert(history, applied.at + 1, applied.fact);
    },
  },
  // Where one finds nothing to break the next is tried: those that seldom do stand together.
  {
    name: 'a replica restores too far',
    breaks: 'ordered',
    apply(history, choices) {
      const restored = pick(history, choices, 'restored');
      return restored && replace(history, restored.at, { ...restored.fact, position: restored.fact.position + 1 });
    },
  },
  {
    name: 'a replica restores without a word',
    breaks: 'ordered',
    apply(history, choices) {
      const restored = pick(history, choices, 'restored');
      return restored && remove(history, (_, at) => at === restored.at);
    },
  },
  {
    name: 'a replica restores what nobody applied',
    breaks: 'ordered',
    apply(history, choices) {
      const applied = pick(history, choices, 'applied');
      if (applied === undefined) return undefined;
      const { node, room, position } = applied.fact;
      const restored: Fact = { kind: 'restored', node, room, position: position + 1 + choices.below(3) };
      return insert(history, applied.at + 1, restored);
    },
  },
  {
    name: 'two replicas apply in different order',
    breaks: 'ordered',
    apply(history, choices) {
      const first = pick(history, choices, 'applied', (fact) => follower(history, fact) !== undefined);
      const second = first && follower(history, first.fact);
      if (first === undefined || second === undefined) return undefined;
      const swapped = replace(history, first.at, { ...first.fact, message: second.fact.message });
      return replace(swapped, second.at, { ...second.fact, message: first.fact.message });
    },
  },
  {
    name: 'a message id stands twice',
    breaks: 'exactly-once',
    apply(history, choices) {
      const pair = twoMessages(history, choices);
      if (pair === undefined) return undefined;
      return exchange(history, (message) => (message.id === pair[0].id ? pair[1] : message));
    },
  },
  {
    name: 'a replica applies other bytes',
    breaks: 'ordered',
    apply(history, choices) {
      const applied = pick(history, choices, 'applied');
      return applied && replace(history, applied.at, { ...applied.fact, message: altered(applied.fact.message) });
    },
  },
  {
    name: 'a replica applies something else after a restart',
    breaks: 'ordered',
    apply(history, choices) {
      const boot = pick(history, choices, 'booted', ({ incarnation }) => incarnation > 1);
      const applied =
        boot && pick(history, choices, 'applied', ({ node }, at) => node === boot.fact.node && at > boot.at);
      const other =
        applied &&
        pick(history, choices, 'applied', ({ room, message }) => {
          return room === applied.fact.room && message.id !== applied.fact.message.id;
        });
      return other && replace(history, applied.at, { ...applied.fact, message: other.fact.message });
    },
  },
  {
    name: 'a voter applies nothing more',
    breaks: 'all-or-nothing',
    apply(history, choices) {
      const applied = pick(history, choices, 'applied');
      if (applied === undefined) return undefined;
      return remove(
        history,
        (fact, at) => fact.kind === 'applied' && fact.node === applied.fact.node && at >= applied.at,
      );
    },
  },
  {
    name: 'a voter that was left behind is not',
    breaks: 'all-or-nothing',
    apply(history, choices) {
      const retired = pick(history, choices, 'retired');
      return retired && remove(history, (_, at) => at === retired.at);
    },
  },
  {
    name: 'a replica applies too early',
    breaks: 'all-or-nothing',
    apply(history, choices) {
      const applied = pick(history, choices, 'applied', ({ position }) => position === 1);
      const begun = applied && find(history, 'broadcast', ({ messageId }) => messageId === applied.fact.message.id)[0];
      const isUp = begun && !find(history, 'booted', ({ node }, at) => node === applied.fact.node && at > begun.at)[0];
      return isUp ? move(history, applied.at, begun.at + 1) : undefined;
    },
  },
  {
    name: 'a disk stops',
    breaks: 'all-or-nothing',
    apply(history, choices) {
      const write = pick(history, choices, 'writes');
      if (write === undefined) return undefined;
      const isDisk = (fact: Fact) =>
        fact.kind === 'writes' || fact.kind === 'votes' || fact.kind === 'cuts' || fact.kind === 'snapshots';
      return remove(
        history,
        (fact, at) => isDisk(fact) && 'node' in fact && fact.node === write.fact.node && at >= write.at,
      );
    },
  },
  {
    name: 'a disk holds other bytes than were applied',
    breaks: 'persisted',
    apply(history, choices) {
      const replicas = history.setup.nodes.filter(({ role }) => role === 'replica').map(({ id }) => id);
      const write = pick(history, choices, 'writes', ({ node }) => replicas.includes(node));
      return write && replace(history, write.at, { ...write.fact, message: altered(write.fact.message) });
    },
  },
  {
    name: 'a client acknowledges too early',
    breaks: 'persisted',
    apply(history, choices) {
      const outcome = pick(history, choices, 'outcome', (fact) => fact.outcome === 'acknowledged');
      const begun = outcome && find(history, 'broadcast', ({ messageId }) => messageId === outcome.fact.messageId)[0];
      if (begun === undefined) return undefined;
      // Passing another request could break the real-time order, which this oracle does not check.
      const passed = find(history, 'asked', ({ operation }, at) => operation.kind === 'broadcast' && at < outcome!.at);
      return move(history, outcome!.at, Math.max(begun.at, passed.at(-1)!.at) + 1);
    },
  },
  {
    name: 'a client acknowledges what is never applied',
    breaks: 'persisted',
    apply(history, choices) {
      const outcome = pick(history, choices, 'outcome', (fact) => fact.outcome !== 'acknowledged');
      return outcome && replace(history, outcome.at, { ...outcome.fact, outcome: 'acknowledged' });
    },
  },
  {
    name: 'a replica that led is led by another',
    breaks: 'one-leader',
    apply(history, choices) {
      const led = pick(history, choices, 'becameLeader');
      const others = history.setup.nodes.filter(({ id, role }) => role === 'replica' && id !== led?.fact.node);
      const other = choices.pick(others);
      return led && other && insert(history, led.at + 1 + choices.below(3), { ...led.fact, node: other.id });
    },
  },
];

/** The replica's next position in the room. */
function follower(history: History, { node, room, position }: Extract<Fact, { kind: 'applied' }>) {
  return find(
    history,
    'applied',
    (each) => each.node === node && each.room === room && each.position === position + 1,
  )[0];
}

/** Two messages of one room, at least the second of which is in its place already. */
function twoMessages(history: History, choices: Choices): readonly [Message, Message] | undefined {
  const first = pick(history, choices, 'applied');
  const second =
    first &&
    pick(
      history,
      choices,
      'applied',
      ({ room, position }) => room === first.fact.room && position !== first.fact.position,
    );
  return second && [first.fact.message, second.fact.message];
}
