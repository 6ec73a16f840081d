import { expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { cluster } from '../../support/cluster.ts';

const hello = { at: '1s', client: 'c1', broadcast: 'general', name: 'hello' } as const;

it.each([
  [{ at: '2s', client: 'c1', edit: 'helo' }, 'no broadcast has the name "helo"; did you mean "hello"?'],
  [{ at: '2s', client: 'c2', delete: 'hello' }, 'only c1 can change its message "hello"'],
  [{ at: '0s', client: 'c1', delete: 'hello' }, 'the message "hello" is not sent yet'],
  [hello, 'two messages have the name "hello"'],
  [{ ...hello, name: 'many', count: 2 }, '"name" cannot be used with "count"'],
  [{ at: '2s', client: 'c1', kick: 'c1', room: 'general' }, 'c1 cannot kick itself'],
  [{ at: '2s', client: 'c1', kick: 'c9', room: 'general' }, 'there is no client c9'],
] as const)('rejects the operation %j', (operation, message) => {
  expect(() => prepareScenario({ ...cluster, operations: [hello, operation] }, {})).toThrow(message);
});

it('rejects a change in a protocol', () => {
  const scenario = { protocol: 'chat-server', operations: [hello, { at: '2s', client: 'c1', edit: 'hello' }] } as const;
  expect(() => prepareScenario(scenario, {})).toThrow('`edit` has no effect on protocols');
});
