import { describe, expect, it } from 'vitest';
import { itemAt } from '../../../src/base/lists.ts';
import { channelServers } from '../../../src/protocols/channel-servers/index.ts';
import { Ring } from '../../../src/protocols/channel-servers/ring.ts';
import { protocolSystem, runCase, traceOf } from '../../../src/run/index.ts';
import { isObservation } from '../../../src/simulator/engine/trace.ts';
import { run } from '../../support/run.ts';
import { optionsOf } from '../../support/run-options.ts';
import { shipped } from '../../support/shipped.ts';

function runWith(name: string, ...set: string[]) {
  return run(optionsOf(protocolSystem(channelServers), shipped(name, set)));
}

describe('the ring', () => {
  it('moves only the rooms of a removed server, and spreads them over all others', () => {
    const rooms = Array.from({ length: 200 }, (_, index) => `room-${index}`);
    const before = new Ring([5, 6, 7, 8]);
    const after = before.withServers([5, 7, 8]);
    const moved = rooms.filter((room) => before.ownerOf(room) !== after.ownerOf(room));
    expect(new Set(moved.map((room) => before.ownerOf(room)))).toEqual(new Set([6]));
    expect(new Set(moved.map((room) => after.ownerOf(room)))).toEqual(new Set([5, 7, 8]));
  });
});

it('lists no unchecked joins or leaves, because its members are fixed', () => {
  expect(runWith('lost-ack').skippedChecks.filter((check) => check.startsWith('exactly-once'))).toEqual([]);
});

it.each([
  ['db', 'tested'],
  ['ring', 'not-exercised'],
  ['gw1', 'not-exercised'],
])('after a power loss of %s, persistence is %s', (node, persistence) => {
  // Under this model, tutti does not check durability at each step, so only the restart can test it.
  const run = runWith('lost-ack', 'model.faulty=1', `faults=[{ at: 1s, power-loss: ${node} }]`);
  expect(run.persistence).toBe(persistence);
});

it.each(['poll', 'subscribe', 'batch'])('needs no `%s` for each room', (name) => {
  const countWith = (rooms: number) => {
    const operations = Array.from({ length: rooms }, (_, index) => ({
      at: '2s',
      client: 'c1',
      broadcast: `r${index}`,
    }));
    const scenario = shipped('lost-ack', [
      `topology.rooms=[${operations.map(({ broadcast }) => broadcast)}]`,
      `operations=${JSON.stringify(operations)}`,
      'topology.tiers.channel=1',
      'settings.batchUs=100000',
      'faults=[{ at: 4s, pause: ring, for: 1ms }]',
    ]);
    const { details } = runCase({ ...optionsOf(protocolSystem(channelServers), scenario), keepsTrace: true });
    const entries = traceOf(details).entries.filter(({ atUs }) => atUs > 1_000_000 && atUs < 4_000_000);
    const packets = entries.flatMap((entry) => (entry.what === 'send' ? entry.detail.kind : []));
    const timers = entries.flatMap((entry) => (entry.what === 'timer' ? entry.name : []));
    return [...packets, ...timers].filter((each) => each.startsWith(name)).length;
  };
  expect(countWith(1)).toBeGreaterThan(0);
  expect(countWith(20)).toBe(countWith(1));
});

/** A third of the people lose their gateway, so no percentile holds. */
const threeGateways = ['topology.gateways=3', 'deadlines.delivery=1s'];

describe('the large room, with few members', () => {
  const small = ['topology.clients=20', ...threeGateways];

  it.each(['plain', 'encoded'])('survives the loss of its channel server and of a gateway (%s packets)', (wire) => {
    expect(runWith('channel-100k', ...small, `network.wire=${wire}`)).toMatchObject({
      verdict: 'passed',
      deliveries: 2_000,
    });
  });

  it('leaves no gap in durability, and its database loses power', () => {
    const result = runWith('channel-100k', ...small);
    expect(result.persistence).toBe('tested');
    expect(result.uncheckedDurability ?? 0).toBe(0);
    expect(result.faults.get('power-loss')).toBe(1);
  });

  it('measures the wait of the members whose gateway is lost permanently', () => {
    expect(runWith('channel-100k', ...small).counts.longestOutage?.durationUs).toBeLessThan(10e6);
    const lost = ['settings.pingUs=30000000', 'heal.within=60s', 'faults=[{ at: 500ms, crash: gw1, restart: never }]'];
    expect(runWith('channel-100k', ...small, ...lost).counts.longestOutage?.durationUs).toBeGreaterThan(25e6);
  });

  it('misses its deadline if the ring manager is slow to replace the channel server', () => {
    const slow = [...small, 'settings.heartbeatUs=4000000', 'heal.within=60s'];
    expect(runWith('channel-100k', ...slow).findings.map(({ kind }) => kind)).toContain('late');
    const spare = 'faults=[{ at: 800ms, crash: cs2, restart: never }]';
    expect(runWith('channel-100k', ...slow, spare).verdict).toBe('passed');
  });
});

describe('the workspace, with few people', () => {
  const small = ['topology.clients=60', 'topology.rooms=40', ...threeGateways];

  it.each(['plain', 'encoded'])('survives the loss of a channel server and of a gateway (%s packets)', (wire) => {
    const result = runWith('workspace-100k', ...small, `network.wire=${wire}`);
    expect(result).toMatchObject({ verdict: 'passed', persistence: 'tested' });
    expect(result.deliveries).toBeGreaterThan(2_000);
    expect(result.faults.get('crash')).toBe(2);
  });

  it('misses its deadline if the ring manager is slow to replace the channel server', () => {
    const slow = [...small, 'settings.heartbeatUs=400000'];
    expect(runWith('workspace-100k', ...slow).findings.map(({ kind }) => kind)).toContain('late');
  });
});

describe('the members of a dead gateway', () => {
  function traceAfter(crashed: string, ...set: string[]) {
    const fault = `faults=[{ at: 1s, crash: ${crashed} }]`;
    const scenario = shipped('lost-ack', [fault, ...set]);
    return traceOf(runCase({ ...optionsOf(protocolSystem(channelServers), scenario), keepsTrace: true }).details);
  }

  it('spread over all other gateways', () => {
    const { entries, nodes } = traceAfter('gw1, restart: 5s', 'topology.clients=200', 'topology.gateways=4');
    const connections = entries.filter((entry) => isObservation(entry, 'connected')).filter(({ atUs }) => atUs > 1e6);
    const gateways = new Set(connections.map(({ detail: [gateway] }) => nodes[gateway]?.name));
    expect(connections).toHaveLength(50);
    expect(gateways).toEqual(new Set(['gw2', 'gw3', 'gw4']));
  });

  it('back off up to `maxRetryUs`, each with its own jitter', () => {
    const { entries, nodes } = traceAfter('gw1, restart: 10s', 'topology.gateways=1');
    const gapsOf = (client: string) => {
      const pings = entries.filter(({ what, node }) => what === 'send' && nodes[node]?.name === client);
      const timesUs = pings.map(({ atUs }) => atUs).filter((atUs) => atUs > 1e6 && atUs < 11e6);
      return timesUs.slice(1).map((atUs, index) => atUs - itemAt(timesUs, index));
    };
    const [first, ...later] = gapsOf('c2');
    expect(first).toBe(300_000);
    expect(Math.min(...later.slice(2))).toBeGreaterThanOrEqual(1_000_000);
    expect(Math.max(...later)).toBeLessThanOrEqual(2_000_000);
    expect(gapsOf('c3')).not.toEqual(gapsOf('c2'));
  });
});
