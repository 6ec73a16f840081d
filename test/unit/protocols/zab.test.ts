import { expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { execute } from '../../../src/run/execution.ts';
import type { TraceEntry } from '../../../src/simulator/index.ts';
import { optionsOf } from '../../support/run-options.ts';

it.each([3, 5])('with %i peers, a message takes 3 (n - 1) + 1 packets and four message delays', (clients) => {
  const { scenario, code } = prepareScenario(
    {
      protocol: 'zab',
      topology: { clients, rooms: ['general'] },
      network: { latency: { min: '1ms', p50: '1ms', p90: '1ms', p99: '1ms', max: '1ms' } },
      disk: { latency: { min: '1us', p50: '1us', p90: '1us', p99: '1us', max: '1us' } },
      operations: [
        { at: '150ms', client: 'c2', broadcast: 'general' },
        { at: '1s', client: 'c2', broadcast: 'general' },
      ],
    },
    {},
  );
  const arrivals: string[] = [];
  const record = ({ what, detail, atUs, node, other }: TraceEntry) => {
    if (what !== 'receive' || node === other || detail.kind === 'Ping') return;
    if (atUs >= 150_000 && atUs < 1_000_000) arrivals.push(`${Math.round(atUs / 1_000)}ms ${detail.kind}`);
  };
  execute({ ...optionsOf(code, scenario), tracer: { record } });
  const forEachFollower = ['152ms Propose', '153ms Ack', '154ms Commit'];
  expect(arrivals).toEqual(['151ms Request', ...forEachFollower.flatMap((each) => Array(clients - 1).fill(each))]);
});
