/** Named tiers and reliable nodes, in a layout and beside peers. */
import { describe, expect, it } from 'vitest';
import { explore, shrink, simulate } from '../../../src/api/index.ts';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { defineProtocol, type Message, type NodeSpec, type Protocol } from '../../../src/contract/index.ts';
import { gapLines } from '../../../src/report/checked-lines.ts';
import { nodeNamerOf, runCase, traceOf } from '../../../src/run/index.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import { smallClusters } from '../../../src/search/failures/shrink/smaller-cluster.ts';
import { countersOf } from '../../../src/search/totals/of-run.ts';
import sequencedPeers from '../../support/fixtures/sequenced-peers.ts';
import { statedOptions } from '../../support/run-options.ts';

const small = { topology: { clients: 3, rooms: 2 }, workload: { broadcasts: 10, every: '100ms' } } as const;

function run(keys: object, protocol: Protocol | string = sequencedPeers) {
  const prepared = prepareScenario({ protocol, ...small, ...keys }, {});
  const { result, details } = runCase({ ...statedOptions(prepared), keepsTrace: true });
  // Under crash-stop, each crash retires its node.
  const crashes = traceOf(details).entries.filter(({ what }) => what === 'retire');
  return { result, details, crashed: crashes.map(({ node }) => nodeNamerOf(details)(node)) };
}

it('cannot test agreement with one peer, even if some runs deliver nothing', async () => {
  const scenario = { protocol: 'chain-replication', chaos: 'everything', topology: { clients: 1 } } as const;
  expect((await explore(scenario, { tests: ['random'], seeds: 40 })).verdict).toBe('inconclusive');
});

describe('a tier', () => {
  it('refuses a key that would have no effect', () => {
    const tiers = { ...sequencedPeers.tiers, relay: { count: 3, isReliable: true } };
    expect(() => run({}, { ...sequencedPeers, tiers })).toThrow('{ count, boot, isReliable? }');
  });

  it('has the count of the scenario, and its own minority', () => {
    const { crashed, details } = run({
      topology: { clients: 3, tiers: { relay: 4 } },
      network: { regions: { eu: { nodes: ['relay'] } } },
      faults: [{ every: '100ms', crash: 'relay' }],
    });
    expect(crashed).toEqual([expect.stringMatching(/^relay-/)]);
    expect(details.nodeCounts).toEqual({ client: 3, sequencer: 1, relay: 4 });
  });

  it('causes a warning if it is too small to have a minority', () => {
    const { result } = run({ topology: { clients: 3, tiers: { relay: 2 } } });
    expect(result.warnings).toEqual([expect.stringContaining('no server of the tier relay may crash')]);
  });

  it.each([
    ['topology.tiers.relai=2', /no tier "relai".*"relay"/],
    ['topology.tiers.gateway=2', /set topology.gateways/],
    ['faults=[{ at: 1ms, crash: relai }]', /no node "relai".*"relay"/],
    ['faults=[{ at: 1ms, pause: [relay, c1] }]', /is a tier.*relay-1/],
    ['operations=[{ at: 1ms, node: sequencer-1, command: flush }]', /only a relay server accepts/],
  ])('explains the mistake in %s', (set, error) => {
    expect(() => simulate({ protocol: sequencedPeers, ...small }, { set: [set] })).toThrow(error);
  });

  it.each<[Partial<NodeSpec>, string]>([
    [{ tier: 'relai' }, 'unknown tier "relai"'],
    [{ tier: 'sequencer' }, 'topology.tiers.relay is 3, but'],
    [{ name: 'relay' }, 'both a node and a tier'],
  ])('must agree with a node that has %o', (change, error) => {
    const layout: Protocol['layout'] = (topology) =>
      sequencedPeers.layout(topology).map((node) => (node.name === 'relay-1' ? { ...node, ...change } : node));
    expect(() => run({}, { ...sequencedPeers, layout })).toThrow(error);
  });

  it('shrinks to the servers that a failure needs', () => {
    const faults = [{ at: '1ms', crash: 'servers' }] as const;
    const failed = simulate({ protocol: sequencedPeers, ...small, model: { faulty: 'all' }, faults });
    expect(shrink(failed, { runs: 100 }).cluster).toMatchObject({ relay: 1 });
  });

  it('is scaled down with a huge cluster', () => {
    const topology = { clients: 100, tiers: { relay: 50 } };
    const system = prepareScenario({ protocol: sequencedPeers, ...small, topology }, {});
    const [first] = smallClusters(system, caseOf(system.scenario));
    expect(first?.topology.tiers).toEqual({ relay: 3 });
  });
});

describe('a reliable node', () => {
  it.each(['crash', 'power-loss', 'wipe', 'disk-fail', 'disk-full', 'rot'])('cannot be named by %s', (verb) => {
    for (const target of ['sequencer', 'sequencer-1'])
      expect(() => run({ faults: [{ at: '1ms', [verb]: target }] })).toThrow('sequencer-1 is reliable');
  });

  it.each(['crash', 'power-loss'])('is spared by the %s of a group', (verb) => {
    const { crashed } = run({ model: { faulty: 'all' }, faults: [{ at: '1ms', [verb]: 'servers' }] });
    expect(crashed).toEqual(['relay-1', 'relay-2', 'relay-3']);
  });

  it('may be cut off, and is named by the pass', () => {
    const { result } = run({ faults: [{ at: '1ms', partition: { isolate: 'sequencer' }, for: '1m' }] });
    expect(result.verdict).toBe('passed');
    expect(gapLines(countersOf(result, 0, result.seed))).toContain('assumed never to fail: sequencer-1');
  });
});

describe('the delivery deadline', () => {
  const deadlines = { delivery: '5s' };
  const channelServers = ['cs1', 'cs2'];

  it.each([
    { crash: channelServers, restart: '12s' },
    { partition: { isolate: channelServers }, for: '12s' },
    { partition: { between: [channelServers, 'gateways'] }, for: '12s' },
  ])('waits for a tier with %j', (fault) => {
    const { result } = run({ deadlines, faults: [{ at: '500ms', ...fault }] }, 'channel-servers');
    expect(result.verdict).toBe('passed');
  });

  it('holds while only one server of a tier is down', () => {
    const faults = [{ at: '500ms', crash: 'cs1', restart: '12s' }];
    const keys = { deadlines: { delivery: '50ms' }, topology: { clients: 3, rooms: 1 } };
    expect(run(keys, 'channel-servers').result.verdict).toBe('passed');
    expect(run({ ...keys, faults }, 'channel-servers').result.verdict).toBe('failed');
  });

  it('waits for peers that are cut off from each other, beside a server', () => {
    const direct = defineProtocol<{ kind: 'data'; message: Message }>({
      name: 'direct',
      model: { links: 'fifo' },
      guarantees: { order: 'none', persisted: false },
      tiers: { master: { count: 1, boot: () => ({ receive() {} }) } },
      peer: ({ peers, send, deliver }) => ({
        broadcast(message) {
          for (const peer of peers) send(peer, { kind: 'data', message });
        },
        receive: (_from, { message }) => deliver(message),
      }),
    });
    const faults = [{ at: '300ms', partition: { isolate: 'c1' }, for: '12s' }];
    expect(run({ deadlines, faults }, direct).result.verdict).toBe('passed');
  });
});
