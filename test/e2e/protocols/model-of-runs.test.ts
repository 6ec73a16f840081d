/** The engine keeps written scenarios within their model. */
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { defineProtocol, type Model } from '../../../src/contract/index.ts';
import { modelValues } from '../../../src/contract/model.ts';
import uniformReliable from '../../../src/protocols/textbook/uniform-reliable.ts';
import loggedBroadcast from '../../support/fixtures/logged-broadcast.ts';

const sent = Array.from({ length: 30 }, (_, index) => index);
const sorted = (numbers: readonly number[]) => numbers.toSorted((one, other) => one - other);
const seeds = [1, 2, 3, 4, 5, 6];

/** At 10ms, c1 sends the numbers to c2, from two handlers. Returns those that arrive. */
function arrivals(links: Model['links'], set: readonly string[], seed = 1): readonly number[] {
  let arrived: number[] = [];
  const protocol = defineProtocol<{ kind: 'number'; value: number }>({
    name: 'numbers',
    model: { links, failures: 'crash-stop' },
    peer(host) {
      arrived = [];
      const send = (values: readonly number[]) => {
        for (const value of values) host.send(2, { kind: 'number', value });
      };
      if (host.id === 1) {
        host.setTimer('first half', 10_000, () => send(sent.slice(0, 15)));
        host.setTimer('second half', 10_001, () => send(sent.slice(15)));
      }
      return { broadcast: host.deliver, receive: (_from, { value }) => void arrived.push(value) };
    },
  });
  simulate(
    {
      protocol: 'numbers',
      topology: { clients: 2, rooms: 1 },
      network: { latency: 'wan' },
      'event-order': 'random',
      workload: { broadcasts: 2, every: '2s' },
    },
    { protocol, set, seed },
  );
  return arrived;
}

describe('links', () => {
  it.each([
    'faults=[{ at: 1ms, partition: { between: [c1, c2] }, for: 1s }]',
    'faults=[{ at: 1ms, grey: c1, for: 1s }]',
    'network.bandwidth={ rate: 1KiB/s, buffer: 64B }',
  ])('lose packets to %s only if they are fair-loss, and reorder them unless they are FIFO', (fault) => {
    expect(arrivals('fair-loss', [fault]).length).toBeLessThan(sent.length);
    expect(sorted(arrivals('reliable', [fault]))).toEqual(sent);
    expect(arrivals('reliable', [fault])).not.toEqual(sent);
    expect(arrivals('fifo', [fault])).toEqual(sent);
  });

  it('hold the packets of a partition, which a report still calls a partition', () => {
    const set = ['faults=[{ at: 0s, partition: { isolate: c1 }, for: 5s }]', 'deadlines.delivery={ p99: 1s }'];
    const topology = { clients: 3, rooms: 1 };
    const { evidence } = simulate({ protocol: loggedBroadcast, model: { links: 'reliable' }, topology }, { set });
    expect(evidence?.faults).toEqual(['a partition']);
    expect(evidence?.steps.find(({ mark }) => mark === 'fault')?.text).toContain('partitioned');
  });

  it('keep FIFO order when a packet arrives in the microsecond in which a pause ends', () => {
    const latency = 'network.latency={ min: 1ms, p50: 1ms, p90: 1ms, p99: 1ms, max: 1ms }';
    for (const seed of seeds)
      expect(arrivals('fifo', [latency, 'faults=[{ at: 1ms, pause: c2, for: 10010us }]'], seed)).toEqual(sent);
  });

  it.each(['partition: { isolate: c1 }', 'pause: c1'])(
    'may release a large backlog after %s, which is no flood',
    (fault) => {
      const topology = { clients: 3, rooms: 1 };
      const set = [`faults=[{ at: 0s, ${fault}, for: 300s }]`, 'workload.senders=[c2]'];
      const run = simulate({ protocol: loggedBroadcast, model: { links: 'reliable' }, topology }, { set });
      expect(run.findings).toEqual([]);
    },
  );

  it("lose any of a crashed sender's packets in flight, and under FIFO only the last ones", () => {
    const afterCrash = (links: Model['links']) =>
      seeds.map((seed) => sorted(arrivals(links, ['faults=[{ at: 11ms, crash: c1 }]'], seed)));
    const isPrefix = (numbers: readonly number[]) => numbers.every((value, index) => value === index);
    expect(afterCrash('reliable').every(isPrefix)).toBe(false);
    expect(afterCrash('reliable')).toContainEqual([]);
    expect(afterCrash('fair-loss')).toEqual(afterCrash('reliable'));
    expect(afterCrash('fifo').every(isPrefix)).toBe(true);
    expect(new Set(afterCrash('fifo').map(({ length }) => length)).size).toBeGreaterThan(1);
  });

  it('lose the packets of an interrupted handler if they follow a lost packet under FIFO', () => {
    const crash = 'faults=[{ after: { sent: number }, nth: 20, crash: it }]';
    for (const seed of seeds) {
      const arrived = arrivals('fifo', [crash], seed);
      expect(arrived).toEqual(sent.slice(0, arrived.length));
    }
  });

  it.each(modelValues.links)('keep the packets of an interrupted handler, unless the power fails: %s', (links) => {
    const fewestAfter = (verb: string) => {
      const fault = `faults=[{ after: { sent: number }, nth: 10, ${verb}: it }]`;
      return Math.min(...[1, 2, 3, 4, 5, 6].map((seed) => arrivals(links, [fault], seed).length));
    };
    expect(fewestAfter('crash')).toBe(10);
    expect(fewestAfter('power-loss')).toBeLessThan(10);
  });
});

describe('faulty', () => {
  const scenario = { protocol: 'uniform-reliable', topology: { clients: 5, rooms: 1 } };

  it.each([
    ['minority', 2],
    ['1', 1],
  ])('%s limits a repeated crash, and the report says so', (faulty, crashes) => {
    const run = simulate(scenario, { set: ['faults=[{ every: 100ms, crash: client }]', `model.faulty=${faulty}`] });
    expect([run.verdict, run.faults.get('crash')]).toEqual(['passed', crashes]);
    expect(run.warnings.join()).toContain(`was skipped whenever it would exceed \`faulty: ${faulty}\``);
    expect(run.model).toMatchObject({ links: 'reliable', failures: 'crash-stop' });
  });

  it.each(['crash', 'power-loss', 'wipe'])('gives no pass if a written %s is outside the model', (verb) => {
    const run = simulate(scenario, { set: [`faults=[{ at: 100ms, ${verb}: [c1, c2, c3] }]`] });
    expect([run.verdict, run.faults.size]).toEqual(['inconclusive', 0]);
    expect(run.questions[0]?.reason).toContain('is outside the model');
  });

  it('counts each shard by itself, and no plain client', () => {
    const set = ['faults=[{ at: 100ms, crash: [s1r1, s2r1, c1, c2] }, { at: 101ms, crash: s1r2 }]'];
    const topology = { shards: 2, clients: 2 };
    const run = simulate({ protocol: 'raft-chat', model: { faulty: 'minority' }, topology }, { set });
    expect(run.faults.get('crash')).toBe(4);
  });

  it('counts the peers of each room by themselves', () => {
    const set = ['topology.members=3', 'faults=[{ at: 100ms, crash: c1 }, { at: 200ms, crash: c2 }]'];
    expect(simulate(scenario, { set }).faults.get('crash')).toBe(1);
  });

  it('warns if it lets no node crash', () => {
    expect(simulate(scenario, { set: ['topology.clients=2'] }).warnings.join()).toContain(
      'no server or peer may crash',
    );
    expect(simulate(scenario).warnings).toEqual([]);
  });

  it('counts a restarted node until it reports its recovery', () => {
    const protocol = defineProtocol({
      ...uniformReliable,
      model: { faulty: 1 },
      observes: ['recoveryEnded'],
      layout: (topology) =>
        uniformReliable.layout(topology).map((node) => ({
          ...node,
          boot(host: Parameters<typeof node.boot>[0]) {
            host.setTimer('recovery', 200_000, host.observe.recoveryEnded);
            return node.boot(host);
          },
        })),
    });
    const crashesWithSecondAt = (at: string) => {
      const set = [`faults=[{ at: 100ms, crash: c1, restart: 10ms }, { at: ${at}, crash: c2 }]`];
      return simulate(scenario, { protocol, set }).faults.get('crash');
    };
    expect(['300ms', '320ms'].map(crashesWithSecondAt)).toEqual([1, 2]);
  });
});
