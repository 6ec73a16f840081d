/** What may go wrong with joins and leaves. */

import type { Choices } from './choices.ts';
import { find, insert, pick, remove, replace } from './edit.ts';
import type { Fact, History } from './facts.ts';
import type { Mutation } from './mutations.ts';

export const membershipMutations: readonly Mutation[] = [
  {
    name: 'a join takes effect twice',
    breaks: 'exactly-once',
    apply: (history, choices) => twice(history, choices, 'memberJoined'),
  },
  {
    name: 'a leave takes effect twice',
    breaks: 'exactly-once',
    apply: (history, choices) => twice(history, choices, 'memberLeft'),
  },
  {
    name: 'a join takes effect unasked',
    breaks: 'exactly-once',
    apply: (history, choices) => unasked(history, choices, 'join'),
  },
  {
    name: 'a leave takes effect unasked',
    breaks: 'exactly-once',
    apply: (history, choices) => unasked(history, choices, 'leave'),
  },
  {
    name: 'a join is of another client',
    breaks: 'exactly-once',
    apply: (history, choices) => mistaken(history, choices, 'memberJoined'),
  },
  {
    name: 'a leave is of another client',
    breaks: 'exactly-once',
    apply: (history, choices) => mistaken(history, choices, 'memberLeft'),
  },
  {
    name: 'a join takes effect beyond the room',
    breaks: 'exactly-once',
    apply: (history, choices) => beyond(history, choices, 'memberJoined'),
  },
  {
    name: 'a leave takes effect beyond the room',
    breaks: 'exactly-once',
    apply: (history, choices) => beyond(history, choices, 'memberLeft'),
  },
  {
    name: 'a leave takes effect before the join',
    breaks: 'exactly-once',
    apply(history, choices) {
      const joined = pick(history, choices, 'memberJoined', ({ position }) => position > 0);
      if (joined === undefined) return undefined;
      const { node, room, client, position } = joined.fact;
      const request = `${joined.fact.request}-back`;
      const asked: Fact = { kind: 'asked', node: client, operation: { kind: 'leave', room, request } };
      const left: Fact = { kind: 'memberLeft', node, room, client, request, position: choices.below(position) };
      return insert(history, joined.at + 1, asked, left);
    },
  },
  {
    name: 'a client delivers behind its leave',
    breaks: 'all-or-nothing',
    apply(history, choices) {
      const left = pick(history, choices, 'memberLeft');
      if (left === undefined) return undefined;
      const { client, room, position } = left.fact;
      const next = pick(
        history,
        choices,
        'delivered',
        (fact, at) => fact.room === room && fact.position === position + 1 && at > left.at,
      );
      return next && insert(history, next.at + 1, { ...next.fact, node: client });
    },
  },
  {
    name: 'a client delivers before its join',
    breaks: 'all-or-nothing',
    apply(history, choices) {
      const joined = pick(history, choices, 'memberJoined');
      if (joined === undefined) return undefined;
      const { client, room, position } = joined.fact;
      const former = pick(history, choices, 'delivered', (fact) => fact.room === room && fact.position <= position);
      return former && insert(history, Math.max(joined.at, former.at) + 1, { ...former.fact, node: client });
    },
  },
  {
    name: 'a stranger delivers',
    breaks: 'all-or-nothing',
    apply(history, choices) {
      const delivered = pick(history, choices, 'delivered');
      const clients = history.setup.nodes.filter(({ role }) => role === 'client');
      const members = history.setup.rooms.find(({ name }) => name === delivered?.fact.room)?.members ?? [];
      const stranger = choices.pick(clients.filter((_, index) => !members.includes(index + 1)));
      return delivered && stranger && insert(history, delivered.at + 1, { ...delivered.fact, node: stranger.id });
    },
  },
  {
    name: 'a join takes effect earlier',
    breaks: 'all-or-nothing',
    apply(history, choices) {
      const joined = pick(history, choices, 'memberJoined', ({ position, client }) => {
        const left = find(history, 'memberLeft', (each) => each.client === client && each.position >= position);
        return position > 0 && left.length === 0;
      });
      return joined && everywhere(history, joined.fact.request, joined.fact.position - 1);
    },
  },
  {
    name: 'a leave takes effect earlier',
    breaks: 'exactly-once',
    apply(history, choices) {
      const left = pick(history, choices, 'memberLeft');
      return left && everywhere(history, left.fact.request, Math.max(0, left.fact.position - 1));
    },
  },
  {
    name: 'a join is never reported',
    breaks: 'liveness',
    apply(history, choices) {
      const joined = pick(history, choices, 'memberJoined');
      if (joined === undefined) return undefined;
      const { request, client, room } = joined.fact;
      return remove(history, (fact) => {
        if (fact.kind === 'memberJoined') return fact.request === request;
        return fact.kind === 'delivered' && fact.node === client && fact.room === room;
      });
    },
  },
];

function twice(history: History, choices: Choices, kind: 'memberJoined' | 'memberLeft'): History | undefined {
  const report = pick(history, choices, kind);
  const by = choices.once(2) ? 1 : -1;
  const position = (report?.fact.position ?? 0) + by;
  return report && position >= 0 ? insert(history, report.at + 1, { ...report.fact, position }) : undefined;
}

function unasked(history: History, choices: Choices, kind: 'join' | 'leave'): History | undefined {
  const asked = choices.pick(find(history, 'asked', ({ operation }) => operation.kind === kind));
  return asked && remove(history, (_, at) => at === asked.at);
}

function beyond(history: History, choices: Choices, kind: 'memberJoined' | 'memberLeft'): History | undefined {
  const report = pick(history, choices, kind);
  return report && everywhere(history, report.fact.request, report.fact.position + 1 + choices.below(3));
}

function mistaken(history: History, choices: Choices, kind: 'memberJoined' | 'memberLeft'): History | undefined {
  const report = pick(history, choices, kind);
  const others = history.setup.nodes.filter(({ id, role }) => role === 'client' && id !== report?.fact.client);
  const other = choices.pick(others);
  return report && other && replace(history, report.at, { ...report.fact, client: other.id });
}

/** Every report of a request says that it took effect behind this position. */
function everywhere(history: History, request: string, position: number): History {
  const facts = history.facts.map((fact): Fact => {
    return (fact.kind === 'memberJoined' || fact.kind === 'memberLeft') && fact.request === request
      ? { ...fact, position }
      : fact;
  });
  return { ...history, facts };
}
