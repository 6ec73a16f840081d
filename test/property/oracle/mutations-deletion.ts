/** What may go wrong when a room is deleted. */
import { find, insert, pick, remove, replace } from './edit.ts';
import type { Fact } from './facts.ts';
import type { Mutation } from './mutations.ts';

export const deletionMutations: readonly Mutation[] = [
  {
    name: 'a replica applies behind the end of a deleted room',
    breaks: 'ordered',
    apply(history, choices) {
      if (!history.setup.observes.includes('applied')) return undefined;
      const deleted = pick(history, choices, 'roomDeleted');
      if (deleted === undefined) return undefined;
      const { node, room, position } = deleted.fact;
      // Best one that found no place in the room before it was gone.
      const isPlaced = (messageId: string) =>
        find(history, 'applied', ({ message }) => message.id === messageId).length > 0;
      const begun = find(history, 'broadcast', (fact, at) => fact.room === room && at < deleted.at);
      const { messageId } = (begun.find(({ fact }) => !isPlaced(fact.messageId)) ?? begun[0])?.fact ?? {};
      const asked = history.facts.flatMap((fact) =>
        fact.kind === 'asked' && fact.operation.kind === 'broadcast' ? [fact.operation.message] : [],
      );
      const message = asked.find((each) => each.id === messageId);
      const applied = message && ({ kind: 'applied', node, room, position: position + 1, message } as const);
      return applied && insert(history, deleted.at + 1, applied);
    },
  },
  {
    name: 'a client delivers behind the end of a deleted room',
    breaks: 'all-or-nothing',
    apply(history, choices) {
      const deleted = pick(history, choices, 'roomDeleted');
      const delivered = deleted && pick(history, choices, 'delivered', ({ room }) => room === deleted.fact.room);
      const position = (deleted?.fact.position ?? 0) + 1;
      return delivered && insert(history, Math.max(deleted.at, delivered.at) + 1, { ...delivered.fact, position });
    },
  },
  {
    name: 'two replicas disagree where a deleted room ended',
    breaks: 'exactly-once',
    apply(history, choices) {
      const deleted = pick(history, choices, 'roomDeleted', ({ node, room }) => {
        return find(history, 'roomDeleted', (other) => other.room === room && other.node !== node).length > 0;
      });
      if (deleted === undefined) return undefined;
      const { position } = deleted.fact;
      return replace(history, deleted.at, {
        ...deleted.fact,
        position: position > 0 && choices.once(2) ? position - 1 : position + 1,
      });
    },
  },
  {
    name: 'a room is deleted before its end',
    breaks: 'exactly-once',
    apply(history, choices) {
      const deleted = pick(history, choices, 'roomDeleted', ({ position }) => position > 0);
      if (deleted === undefined) return undefined;
      const { room, position } = deleted.fact;
      const facts = history.facts.map((fact): Fact => {
        return fact.kind === 'roomDeleted' && fact.room === room ? { ...fact, position: position - 1 } : fact;
      });
      return { ...history, facts };
    },
  },
  {
    name: 'a room is deleted that nobody asked to delete',
    breaks: 'exactly-once',
    apply(history, choices) {
      const deleted = pick(history, choices, 'roomDeleted');
      const isCommand = (fact: Fact) => fact.kind === 'asked' && fact.operation.kind === 'command';
      return deleted && remove(history, isCommand);
    },
  },
  {
    name: 'a client joins a room when it is deleted',
    breaks: 'exactly-once',
    apply(history, choices) {
      const deleted = pick(history, choices, 'roomDeleted');
      const client = choices.pick(history.setup.nodes.filter(({ role }) => role === 'client'))?.id;
      if (deleted === undefined || client === undefined || !history.setup.observes.includes('memberJoined'))
        return undefined;
      const { node, room, position } = deleted.fact;
      const asked: Fact = { kind: 'asked', node: client, operation: { kind: 'join', room, request: 'late' } };
      return insert(history, deleted.at + 1, asked, {
        kind: 'memberJoined',
        node,
        room,
        client,
        request: 'late',
        position,
      });
    },
  },
];
