import { expect, it } from 'vitest';
import { execute } from '../../../src/run/execution.ts';
import { prepare } from '../../../src/search/load/prepare.ts';
import { statedOptions } from '../../support/run-options.ts';

it('the heal asks only disconnected clients to connect', () => {
  const text = JSON.stringify({
    protocol: 'chat-server',
    topology: { clients: 3, rooms: ['general'] },
    workload: { broadcasts: 3 },
    operations: [
      { at: '1s', disconnect: 'c2' },
      { at: '2s', client: 'c1', broadcast: 'general' },
    ],
  });
  const prepared = prepare({ file: 'tutti.yaml', text });
  if ('errors' in prepared) throw new Error(prepared.errors[0]?.message);
  const { requests, simulator } = execute(statedOptions(prepared));
  const connects = requests.all.filter(({ operation }) => operation.kind === 'connect');
  expect(connects.map(({ node }) => simulator.node(node).name)).toEqual(['c2']);
});
