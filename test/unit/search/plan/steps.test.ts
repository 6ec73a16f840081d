import { expect, it } from 'vitest';
import { nodeTraits } from '../../../../src/programs/traits.ts';
import type { RunNode } from '../../../../src/run/index.ts';
import type { Step } from '../../../../src/search/plan/profile.ts';
import { firstInHandler, messageStepsOf } from '../../../../src/search/plan/steps.ts';
import type { TraceEntry } from '../../../../src/simulator/index.ts';

const { packetKinds } = nodeTraits;
const nodes = [
  { id: 1, name: 'c1', role: 'client', program: { name: 'client' }, packetKinds },
  { id: 2, name: 'db', role: 'server', program: { name: 'db' }, packetKinds },
] as unknown as readonly RunNode[];

/** Each argument lists the writes of one handler. `POLL` has its own connection, and `DONE` follows the answer. */
function sampleOf(...handlers: readonly string[]): readonly string[] {
  const writes = handlers.flatMap((handler, event) => handler.split(', ').map((text) => ({ text, event })));
  const entries = writes.map(({ text, event }): TraceEntry => {
    const detail = { connection: text === 'POLL' ? 'reader' : 'writer', bytes: Buffer.from(text) };
    return { what: 'socket', name: 'write', node: 1, other: 2, event, cause: 0, atUs: event, detail };
  });
  const place = writes.findIndex(({ text }) => text === 'DONE');
  const answer = { ...entries[place], what: 'observe', name: 'outcome', detail: ['general', 'c1-7', 'acknowledged'] };
  entries.splice(place, 0, answer as unknown as TraceEntry);
  const { steps } = messageStepsOf({ id: 'c1-7', entries }, [], nodes);
  return steps.map(({ nth }) => writes[nth - 1]!.text);
}

const middleOf = (...handlers: string[]) => sampleOf('PING', 'BEGIN', ...handlers, 'DONE', 'POLL', 'POLL').slice(2, -2);

it('the send that carries the message is a step, and so is the next on its connection', () => {
  expect(middleOf('PREPARE', 'INSERT c1-7', 'POLL', 'COMMIT')).toEqual(['INSERT c1-7', 'COMMIT']);
});

it('a request of several writes also has a step after the last', () => {
  const sample = middleOf('BIND c1-7, DESCRIBE, EXECUTE, SYNC', 'COMMIT, FLUSH');
  expect(sample).toEqual(['BIND c1-7', 'DESCRIBE', 'SYNC', 'COMMIT', 'FLUSH']);
});

it('any send before the answer may carry an encrypted message', () => {
  expect(middleOf('xq', 'zk', 'wv')).toEqual(['xq', 'zk', 'wv', 'DONE']);
});

it('a handler with several calls to one program is stopped at its first', () => {
  const calls = ['db', 'cache+', 'db+', 'db+', 'db'].map((call) => ({
    event: { kind: 'sent', to: call.replace('+', '') },
    isInsideHandler: call.endsWith('+'),
  })) as unknown as Step[];
  expect(calls.map((step) => calls.indexOf(firstInHandler(step, calls)))).toEqual([0, 1, 2, 2, 2]);
});
