import { expect, it } from 'vitest';
import { frequentTrafficLines } from '../../../src/explain/frequent-traffic.ts';
import { TrafficSampler } from '../../../src/run/counters/traffic-sampler.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import { explainableRun, withEvidence } from '../../../src/search/load/explainable-run.ts';
import type { Simulator } from '../../../src/simulator/index.ts';
import { inlineScenario } from '../../support/inline-scenario.ts';

it('names a storm of requests and its growth, but not the ACKs between them', () => {
  const nodes = [undefined, { name: 'c1' }, { name: 'server' }];
  const simulator = { nowUs: 0, nodes, counters: { firstFaultEvent: Number.POSITIVE_INFINITY } };
  const sampler = new TrafficSampler(simulator as unknown as Simulator);
  const ack = { kind: 'ack', connection: '1.1', sequence: 0 };
  const data = { ...ack, kind: 'data', bytes: Buffer.from('GET /typing HTTP/1.1\r\n\r\n') };
  for (; simulator.nowUs < 20_000_000; simulator.nowUs += simulator.nowUs < 10_000_000 ? 4_000 : 800) {
    sampler.onSend(1, 2, data);
    sampler.onSend(2, 1, ack);
  }
  expect(sampler.sample().packets.length).toBeLessThan(2_048);
  expect(frequentTrafficLines(sampler.sample())).toEqual([
    expect.stringMatching(/`GET \/typing` from c1 to server, about 2\d0 a second .*, then 1[23]00, without a fault$/),
  ]);
});

it('decodes a sample by the first bytes of its connection', () => {
  const nodes = [undefined, { name: 'api' }, { name: 'redis' }];
  const simulator = { nowUs: 1_000, nodes, counters: { firstFaultEvent: Number.POSITIVE_INFINITY } };
  const sampler = new TrafficSampler(simulator as unknown as Simulator);
  for (let nth = 0; nth < 5_000; nth++) {
    const segment = (text: string) => ({
      kind: 'data',
      connection: '1.1',
      sequence: nth * text.length,
      bytes: Buffer.from(text),
    });
    sampler.onSend(1, 2, segment('*2\r\n$3\r\nGET\r\n$1\r\nk\r\n'));
    sampler.onSend(2, 1, segment('-LOADING wait\r\n'));
  }
  const texts = frequentTrafficLines(sampler.sample()).map((line) => line.split('`')[1]);
  expect(texts.sort()).toEqual(['GET k', 'error LOADING wait']);
});

it('a run that ends at its limit of events names its most frequent packets', () => {
  const prepared = inlineScenario('protocol: chat-server, workload: { broadcasts: 500 }, limits: { events: 1000 }');
  expect(withEvidence(explainableRun({ system: prepared, case: caseOf(prepared.scenario) })).notes[0]).toMatch(
    /^most frequent traffic: `[\w-]+` from /,
  );
});
