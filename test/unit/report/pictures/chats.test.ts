import { expect, it } from 'vitest';
import { prepareScenario } from '../../../../src/api/inputs.ts';
import { chatOf } from '../../../../src/report/pictures/chats/chat.ts';
import type { FindingChats } from '../../../../src/report/pictures/chats/finding-chats.ts';
import { chatsOfLog } from '../../../../src/report/pictures/chats/of-log.ts';
import { findingChatsMarkup } from '../../../../src/report/pictures/chats/window.ts';
import { recordDiagram } from '../../../../src/report/pictures/record.ts';
import { checkHistory } from '../../../../src/run/logs/check.ts';
import { Recording } from '../../../../src/run/logs/recording.ts';
import { forgetfulServer, inlineScenario } from '../../../support/inline-scenario.ts';
import { statedOptions } from '../../../support/run-options.ts';

const sends = (node: string, ...ids: string[]) => ids.map((message) => ({ event: 'broadcast', node, message }));
const gets = (node: string, ...ids: string[]) => ids.map((message) => ({ event: 'delivered', node, message }));

function chatsOf(...lines: readonly (object | readonly object[])[]): FindingChats {
  const recording = new Recording();
  const texts = lines.flat().map((line) => JSON.stringify(line));
  recording.read('chat.jsonl', texts);
  expect(recording.errors).toEqual([]);
  return chatsOfLog(recording, checkHistory(recording, {}).findings[0]!)!;
}

/** Such as `bob: a [b missing] c`. */
function linesOf({ chats }: FindingChats): string[] {
  return chats.map(({ client, isRead, bubbles }) => {
    const names = bubbles.map(({ id, text, mark, kind }) => {
      if (mark !== undefined) return `[${id} ${mark}]`;
      return kind === 'delivered' ? id : `(${id || text})`;
    });
    return `${client}${isRead ? ' reads' : ''}: ${names.join(' ')}`;
  });
}

const abc = [...sends('ann', 'a', 'b', 'c'), ...gets('ann', 'a', 'b', 'c')];

it.each([
  ['a gap', gets('bob', 'a', 'c'), 'bob: a [b missing] c'],
  ['a missing end', gets('bob', 'a', 'b'), 'bob: a b [c missing]'],
  ['a duplicate', gets('bob', 'a', 'b', 'b', 'c'), 'bob: a b [b duplicate] c'],
  ['a wrong order', gets('bob', 'a', 'c', 'b'), 'bob: a c [b after c]'],
  ['a read', [{ event: 'read', node: 'bob', messages: ['a', 'c'] }], 'bob reads: a [b missing] c'],
  [
    'a list',
    [
      { event: 'listed', node: 'bob', messages: ['a', 'b', 'c'] },
      { event: 'listed', node: 'bob', messages: ['b'], keptAbove: 2, keptBelow: 1 },
    ],
    'bob: a b [b duplicate] c',
  ],
])('marks %s, beside a client that has the message', (_, lines, expected) => {
  expect(linesOf(chatsOf(abc, lines))).toEqual([expected, 'ann: a b c']);
});

it('puts a missing message where another client has it, and not in the order of sending', () => {
  const chats = chatsOf(
    sends('ann', 'a'),
    sends('eve', 'b'),
    gets('ann', 'b', 'a'),
    gets('eve', 'b', 'a'),
    gets('bob', 'b'),
  );
  expect(linesOf(chats)[0]).toBe('bob: b [a missing]');
});

it('marks no copy that a restart allows', () => {
  const chats = chatsOf(abc, gets('bob', 'a'), { event: 'restarted', node: 'bob' }, gets('bob', 'a', 'a', 'b', 'c'));
  expect(linesOf(chats)[0]).toBe('bob: a (restarts) a [a duplicate] b c');
});

it('has three short windows for a large room', () => {
  const ids = Array.from({ length: 20 }, (_, nth) => `m${nth}`);
  const others = Array.from({ length: 500 }, (_, nth) => gets(`u${nth}`, ...ids));
  const chats = chatsOf(sends('ann', ...ids), ...others, gets('ann', ...ids), gets('bob', ...ids.toSpliced(9, 1)));
  expect(linesOf(chats)).toEqual([
    'bob: (⋮ 7 messages) m7 m8 [m9 missing] m10 m11 (⋮ 8 messages)',
    'u0: (⋮ 7 messages) m7 m8 m9 m10 m11 (⋮ 8 messages)',
    'ann: (⋮ 7 messages) m7 m8 m9 m10 m11 (⋮ 8 messages)',
  ]);
  expect(chats.scope).toContain('502 clients');
});

it('escapes the names and the texts of a log', () => {
  const hostile = '"><img src=x>';
  const sent = { event: 'broadcast', node: 'ann', message: hostile, body: hostile };
  const { text } = findingChatsMarkup(chatsOf(sent, gets('ann', hostile), gets(hostile, hostile, hostile)));
  expect(text).toContain('&#60;img');
  expect(text).not.toContain('<img');
});

const limits = { rows: 1, nodes: 10, payloadLength: 0 };

it('marks no client for a replaced message if nobody has got its replacement', () => {
  const { chats, result } = recordDiagram(statedOptions(inlineScenario(forgetfulServer)), limits);
  const lines = linesOf(chats!).join('\n');
  expect(lines).toContain(`(${result.finding!.related})`);
  expect(lines).not.toContain('[');
});

it('shows the message that a client has got in place of another one', () => {
  const delivery = {
    kind: 'delivered',
    event: 5,
    room: 'general',
    message: { id: 'b', text: '' },
    position: 1,
  } as const;
  const finding = { kind: 'lost', event: 4, message: { id: 'a', text: '' }, related: 'b', position: 1 } as const;
  const chat = chatOf('bob', [delivery], { ...finding, isAffected: false, sentEvent: 1, isEarlier: () => false });
  expect(chat.bubbles).toMatchObject([{ id: 'b', mark: 'in place of a' }]);
});

it('puts a message that a client has missed while it was offline between those two notes', () => {
  const scenario = `protocol: newsfeed
topology: { clients: 2, rooms: [general] }
guarantees: { to: members, delivery: exactly-once }
operations: [{ at: 500ms, client: c1, broadcast: general }, { at: 1500ms, client: c1, broadcast: general }]
faults: [{ at: 1s, disconnect: c2, for: 1s }]`;
  const { chats } = recordDiagram(statedOptions(prepareScenario(scenario, {})), limits);
  expect(linesOf(chats!)[0]).toMatch(/^c2: c1-1 \(goes offline\) \[c1-2 missing\] \(goes online\)/);
});
