/** Whole runs of protocols whose nodes have a capacity, and the lessons of scale in the manual. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { explore, replay, reportText, shrink, simulate } from '../../../src/api/index.ts';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { defineProtocol, type Message } from '../../../src/contract/index.ts';
import { runCase, traceOf } from '../../../src/run/index.ts';
import { statedOptions } from '../../support/run-options.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const small = { protocol: 'channel-servers', topology: { clients: 3, rooms: 1 }, workload: { broadcasts: 3 } } as const;

function lesson(name: string, ...set: string[]) {
  return simulate(`scenarios/protocols/channel-servers/${name}.yaml`, { set });
}

function checksOf({ findings }: ReturnType<typeof simulate>): string[] {
  return [...new Set(findings.map(({ check }) => check))];
}

describe('the key `capacity`', () => {
  it('gives a node the value of its tier, or else of its role, or else of `server`', () => {
    const set = ['topology.capacity={ web: 100, gateway: 200, server: 300 }'];
    const { backlogs } = simulate(small, { set });
    const byNode = Object.fromEntries(backlogs.map(({ node, capacity }) => [node, capacity]));
    expect(byNode).toEqual({ db: 300, ring: 300, web1: 100, cs1: 300, gw1: 200 });
  });

  it.each([
    ['topology.capacity.gateways=100', /"gateways".*"gateway"/],
    ['topology.capacity.gateway=0', /at least 1/],
  ])('explains the mistake in %s', (set, error) => {
    expect(() => simulate(small, { set: [set] })).toThrow(error);
  });

  it('rejects a role that no node has', () => {
    const set = ['topology.capacity.server=1'];
    expect(() => simulate({ ...small, protocol: 'zab' }, { set })).toThrow(/no node is a server.*exists: client/);
  });

  it('leaves each send its source line', () => {
    // Other tests import the fixture, and the source map that vitest keeps for it does not fit tutti's own loader.
    const folder = temporaryFolder({ 'relay.ts': readFileSync('test/support/fixtures/protocols/relay.ts', 'utf8') });
    const protocol = join(folder, 'relay.ts');
    const linesWith = (...set: string[]) => {
      const { details } = runCase({
        ...statedOptions(prepareScenario(small, { protocol, set })),
        keepsTrace: true,
        describes: true,
      });
      return new Set(traceOf(details).entries.flatMap(({ what, source }) => (what === 'send' ? [source?.line] : [])));
    };
    expect(linesWith()).not.toContain(undefined);
    expect(linesWith('topology.capacity={ server: 1000, client: 1000 }')).toEqual(linesWith());
  });
});

describe('a fan-out among peers with a capacity', () => {
  const peers = {
    topology: { clients: 5, rooms: 1, capacity: { client: 100 } },
    model: { failures: 'crash-stop' },
  } as const;
  const crashInFanOut = {
    ...peers,
    operations: [{ at: '100ms', client: 'c1', broadcast: 'general' }],
    faults: [{ at: '135ms', crash: 'c1' }],
  } as const;

  it('can be cut by a crash at a time, which shrinks and replays', () => {
    const scenario = { ...crashInFanOut, protocol: 'best-effort' };
    const result = simulate(scenario);
    expect(result.findings[0]?.property).toBe('all-or-nothing');
    expect(replay(shrink(result), { scenario }).answer).toBe('occurs');
    expect(simulate({ ...crashInFanOut, protocol: 'uniform-reliable' }).findings).toEqual([]);
  });

  it('is cut by the smoke tests', async () => {
    const { failures } = await explore({ ...peers, protocol: 'best-effort', chaos: ['crashes'] }, { tests: ['smoke'] });
    expect(failures.map(({ finding }) => finding.property)).toContain('all-or-nothing');
  });
});

describe('a search', () => {
  const busiestOf = async (...set: string[]) => {
    const scenario = { protocol: 'channel-servers', chaos: 'everything' } as const;
    const { verdict, report } = await explore(scenario, { set, tests: ['random'], seeds: 20 });
    expect(verdict).not.toBe('failed');
    return report.scenarios[0]?.counters.busiestNode?.node;
  };

  it('keeps a stated capacity', async () => expect(await busiestOf('topology.capacity.gateway=5000')).toMatch(/^gw/));
  it('draws none', async () => expect(await busiestOf()).toBeUndefined());
});

describe('overload', () => {
  it('exempts no deadline, even if each client gets one message after the other', () => {
    expect(checksOf(lesson('busy-room', 'settings.batchUs=0', 'settings.retryUs=5000000'))).toEqual(['late']);
  });

  it('counts before the acknowledgement too', () => {
    const slowDatabase = ['topology.clients=100', 'topology.capacity={ database: 50 }'];
    const responses = ['deadlines={ delivery: 1m, response: 500ms }', 'settings.retryUs=5000000'];
    expect(checksOf(lesson('busy-room', ...slowDatabase, 'settings.retryUs=5000000'))).toEqual(['late']);
    expect(checksOf(lesson('busy-room', ...slowDatabase, ...responses))).toEqual(['answered-late']);
  });

  it('counts the sum of queues that are each shorter than the deadline', () => {
    const tiers = ['topology.clients=10', 'topology.capacity={ gateway: 150, web: 30, database: 20 }'];
    const burst = ['workload={ broadcasts: 4, every: 1ms }', 'settings.batchUs=0', 'settings.retryUs=3000000'];
    expect(checksOf(lesson('busy-room', ...tiers, ...burst))).toEqual(['late']);
  });

  it('reports the packets that wait to leave', () => {
    const slowFanOut = { topology: { clients: 30, rooms: 1, capacity: { client: 10 } }, workload: { broadcasts: 1 } };
    const { backlogs } = simulate({ ...slowFanOut, protocol: 'best-effort' });
    expect(backlogs[0]?.samples[0]?.waiting).toBeGreaterThan(15);
  });

  it.each(['uniform-reliable', 'fixed-sequencer'])('waits for a message of %s that is in a queue', (protocol) => {
    const topology = { clients: 5, rooms: 1, capacity: { client: 5 } };
    const run = simulate({ protocol, topology, workload: { broadcasts: 200, every: '10ms' } });
    expect(run).toMatchObject({ verdict: 'passed', deliveries: 1_000 });
  });

  it('is no finding if tutti causes it by starting all clients at once', () => {
    const slowLogin = [
      'topology.clients=200',
      'topology.capacity={ gateway: 500 }',
      'workload={ broadcasts: 1, every: 3s }',
    ];
    const settings = 'settings={ batchUs: 0, pingUs: 20000000, retryUs: 3000000 }';
    expect(checksOf(lesson('busy-room', ...slowLogin, settings))).toEqual([]);
  });

  type Packet = { kind: 'data'; message: Message } | { kind: 'noise' };

  /** Delivers at once. Besides, its peers keep the one server busy, which answers each packet. */
  function noisy(loop: 'open' | 'closed', skippedPeers = 0) {
    return defineProtocol<Packet>({
      name: 'noisy',
      guarantees: { order: [], persisted: false },
      model: { links: 'reliable', failures: 'crash-stop' },
      heartbeats: ['noise'],
      tiers: {
        sink: { count: 1, isReliable: true, boot: (host) => ({ receive: (from, packet) => host.send(from, packet) }) },
      },
      peer(host) {
        const [sink = 0] = host.tiers.sink ?? [];
        const tick = () => {
          host.send(sink, { kind: 'noise' });
          if (loop === 'open') host.setTimer('noise', 50_000, tick);
        };
        tick();
        return {
          broadcast: (message) =>
            host.peers.slice(skippedPeers).forEach((peer) => void host.send(peer, { kind: 'data', message })),
          receive(_from, packet) {
            if (packet.kind === 'data') host.deliver(packet.message);
            else if (loop === 'closed') tick();
          },
        };
      },
    });
  }

  const runNoisy = (loop: 'open' | 'closed', sink: number) =>
    simulate({ ...small, protocol: noisy(loop), topology: { ...small.topology, capacity: { sink } } });

  it('is `stuck` if a queue grows without end, although all messages arrive', () => {
    const { findings, deliveries } = runNoisy('open', 110);
    expect(deliveries).toBe(9);
    expect(findings).toMatchObject([{ kind: 'stuck', check: 'overloaded' }]);
    expect(runNoisy('open', 130).verdict).toBe('passed');
  });

  it.each(['open', 'closed'] as const)('does not hide a loss if the queues have only heartbeats: %s loop', (loop) => {
    const topology = { ...small.topology, capacity: { sink: 130 } };
    const { findings, stuck } = simulate({ ...small, protocol: noisy(loop, 1), topology });
    expect(findings.map(({ property }) => property)).toContain('all-or-nothing');
    expect(stuck?.cause).not.toBe('overloaded');
  });

  it('is only a gap if a node is always busy, but its queue keeps its length', () => {
    const run = runNoisy('closed', 110);
    expect(run).toMatchObject({ verdict: 'passed', busiestNode: { busyPpm: 1_000_000 } });
    expect(reportText(run)).toContain('quiescence not checked: a sink node stayed at its capacity');
  });
});

describe('the start of the capacities', () => {
  /** The clients retry so eagerly that the gateway never recovers from a storm. */
  const eager = {
    protocol: 'channel-servers',
    mutant: 'retry-without-backoff',
    topology: { gateways: 1, clients: 60, rooms: 1, capacity: { gateway: 200 } },
    settings: { batchUs: 200_000, pingUs: 3_000_000, retryUs: 50_000 },
    network: { latency: 'zone' },
    heal: { within: '5s' },
    workload: { from: '10s', broadcasts: 1 },
  } as const;

  /** Each of two peers needs 100 ms for a packet, once the capacities have begun. */
  const slow = { protocol: 'best-effort', topology: { clients: 2, rooms: 1, capacity: { client: 10 } } } as const;

  it('is `workload.from`, so that the clients connect without a storm', () => {
    expect(simulate({ ...eager, workload: { broadcasts: 1 } }).stuck?.cause).toBe('overloaded');
    expect(simulate(eager).findings).toEqual([]);
  });

  it('is an earlier operation', () => {
    const operations = [{ at: '1s', client: 'c1', broadcast: 'general' }] as const;
    const { latencyUs } = simulate({ ...slow, workload: { from: '10s', broadcasts: 0 }, operations });
    expect(latencyUs.max).toBeGreaterThanOrEqual(200_000);
  });

  it.each(['5s', '11s'] as const)('leaves a storm at %s as the cause, which shrinks and replays', (at) => {
    const scenario = { ...eager, faults: [{ at, storm: 'clients', for: '1s', jitter: '0ms..1ms' }] } as const;
    const result = simulate(scenario);
    expect(result.stuck?.cause).toBe('overloaded');
    const failure = shrink(result);
    expect(failure.case.faults).toMatchObject([{ verb: 'storm' }]);
    expect(failure.case.workload.fromUs).toBe(10_000_000);
    expect(failure.case.healAtUs, 'the clients keep their time to connect').toBeGreaterThan(5_000_000);
    expect(replay(failure, { scenario }).answer).toBe('occurs');
  });
});

describe('the lessons of scale', () => {
  it('one gateway misses the deadline in a large room', () => {
    expect(checksOf(lesson('large-room', 'topology.gateways=1'))).toEqual(['late']);
  });

  it('retries without backoff overload a gateway for good, and lose nothing', () => {
    const scenario = 'scenarios/protocols/channel-servers/retry-storm.yaml';
    const { findings, stuck } = simulate(scenario, { mutant: 'retry-without-backoff' });
    expect(stuck?.cause).toBe('overloaded');
    expect(findings.map(({ kind }) => kind)).not.toContain('lost');
  });

  it('batching costs a quiet room latency', () => {
    const medianUs = (batchUs: number) =>
      lesson('busy-room', 'workload={ broadcasts: 5, every: 1s }', `settings.batchUs=${batchUs}`).latencyUs.p50;
    expect(medianUs(100_000) - medianUs(0)).toBeGreaterThan(90_000);
  });
});
