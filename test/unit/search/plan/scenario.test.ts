import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../../src/api/inputs.ts';
import { InvalidTopologyError, type Protocol } from '../../../../src/contract/index.ts';
import { chatServer } from '../../../../src/protocols/chat-server/index.ts';
import { raftChat } from '../../../../src/protocols/raft-chat/index.ts';
import { viewstampedReplication } from '../../../../src/protocols/textbook/viewstamped-replication.ts';
import { scenarioOfRun } from '../../../../src/run/index.ts';
import { classOfFault } from '../../../../src/scenario/fault-catalogue.ts';
import type { Scenario } from '../../../../src/scenario/index.ts';
import { caseOfSeed } from '../../../../src/search/load/generated.ts';
import type { PreparedScenario } from '../../../../src/search/load/prepare.ts';

/** The odd seeds of `raft-chat` draw their worlds. */
const firstMixedSeed = 15;

function scenarioOfSeed(system: PreparedScenario, seed: number): Scenario {
  return scenarioOfRun({ system, case: caseOfSeed(system, String(seed)) });
}

function drawn(count: number, stated: object = {}, protocol: Protocol = raftChat): Scenario[] {
  const prepared = prepareScenario({ protocol: protocol.name, chaos: 'everything', ...stated }, { protocol });
  return Array.from({ length: count }, (_, seed) => scenarioOfSeed(prepared, firstMixedSeed + 2 * seed));
}

describe('drawn scenarios', () => {
  const scenarios = drawn(43);

  it('depend only on the seed', () => {
    expect(drawn(3)).toEqual(scenarios.slice(0, 3));
    expect(scenarios[0]).not.toEqual(scenarios[1]);
  });

  it('draw related things together', () => {
    const failing = scenarios.filter(({ disk }) => disk.failSyncPpm + disk.failWritePpm + disk.failReadPpm > 0);
    expect(failing.length).toBeGreaterThan(1);
    for (const { faults } of failing) {
      expect(faults.filter(({ verb }) => verb === 'crash' || verb === 'power-loss')).not.toEqual([]);
    }
  });

  it('have the adversary, slow links down, and heal only a quorum', () => {
    const rules = scenarios.flatMap(({ faults }) => faults);
    expect(rules.every(({ timing }) => timing.kind === 'adversary')).toBe(true);
    expect(rules.some(({ verb }) => verb === 'grey')).toBe(true);
    expect(scenarios.some(({ heal }) => heal.mode === 'quorum')).toBe(true);
  });

  it('block single kinds of packets, also those of a catch-up, unless links are FIFO', () => {
    const blockedKinds = (links: string) =>
      drawn(20, { model: { links } }, viewstampedReplication)
        .flatMap(({ faults }) => faults)
        .flatMap((rule) => ('packets' in rule && rule.packets) || []);
    expect(blockedKinds('fair-loss')).toEqual(expect.arrayContaining(['Prepare', 'StartView', 'NewState']));
    expect(blockedKinds('fifo')).toEqual([]);
  });

  it('give every declared command', () => {
    const operations = scenarios.flatMap(({ operations }) => operations);
    const names = operations.flatMap(({ operation }) => (operation.kind === 'command' ? operation.name : []));
    expect(new Set(names)).toEqual(new Set(['drain', 'serve', 'move', 'delete', 'create', 'voters', 'lead']));
  });

  it('keep settings within the bounds for chaos, and reach the minimum', () => {
    const timeouts = scenarios.flatMap(({ settings }) => settings.electionUs ?? []);
    expect(Math.min(...timeouts)).toBe(250_000);
    expect(Math.max(...timeouts)).toBeLessThanOrEqual(600_000);
  });

  it('keep stated values, and the nodes that they name', () => {
    const stated = { settings: { page: 7 }, network: { loss: '0%' }, faults: [{ at: '1s', crash: ['gw2', 'c9'] }] };
    for (const { settings, network, topology, faults, operations } of drawn(4, { ...stated, operations: [] })) {
      expect([settings.page, network['client-server'].lossPpm, operations]).toEqual([7, 0, []]);
      expect(topology.clients).toBeGreaterThanOrEqual(9);
      expect(faults[0]).toMatchObject({ verb: 'crash', timing: { atUs: 1_000_000 } });
      expect(faults.length).toBeGreaterThan(1);
    }
  });

  it('fit a stated time limit, or raise the default one', () => {
    expect(drawn(10, { limits: { virtual: '1s' } })).toHaveLength(10);
    const [slow] = drawn(1, { workload: { broadcasts: 100, every: '30s' } });
    expect(slow?.limits.virtualUs).toBeGreaterThan(3_000_000_000);
  });

  it('have slower faults for a slower protocol', () => {
    const unitsUs = (electionUs: number) =>
      drawn(4, { topology: { replicas: 3 }, settings: { electionUs } }).reduce(
        (sum, { adversary }) => sum + adversary.timeoutUs,
        0,
      );
    expect(unitsUs(3_000_000)).toBeGreaterThan(3 * unitsUs(300_000));
  });

  it('have only clusters that the protocol accepts, and no damage outside the model', () => {
    const layout: Protocol['layout'] = (topology) => {
      if (topology.clients % 2 === 1) throw new InvalidTopologyError('clients come in pairs');
      return chatServer.layout(topology);
    };
    for (const { topology, faults } of drawn(20, {}, { ...chatServer, layout })) {
      expect(topology.clients % 2).toBe(0);
      expect(faults.map(({ verb }) => verb)).not.toContain('rot');
    }
  });
});

it('the first drawn worlds have no faults and then one class each, and later ones mix classes', () => {
  const prepared = prepareScenario({ protocol: 'raft-chat', chaos: ['network', 'deploys', 'crashes', 'clocks'] }, {});
  const classesOf = (seed: number) => {
    const { faults } = scenarioOfSeed(prepared, seed);
    return [...new Set(faults.map(({ verb }) => classOfFault(verb)))];
  };
  expect([1, 3, 5, 7].map(classesOf)).toEqual([[], ['network'], ['crashes'], ['clocks']]);
  expect([9, 11, 13, 15].some((seed) => classesOf(seed).length > 1)).toBe(true);
});

describe('small worlds', () => {
  function worldsOf(stated: object): readonly Scenario[] {
    const prepared = prepareScenario({ protocol: 'raft-chat', chaos: 'everything', ...stated }, {});
    const evenSeeds = Array.from({ length: 18 }, (_, nth) => 2 + 2 * nth);
    return evenSeeds.map((seed) => scenarioOfSeed(prepared, seed));
  }

  it('have only sizes that the protocol accepts, and give its commands to the adversary unless a node may be lost', () => {
    const worlds = worldsOf({});
    expect(new Set(worlds.map(({ topology }) => topology.replicas))).toEqual(new Set([3, 5]));
    for (const { adversary, faults } of worlds) {
      const changesVoters = adversary.commands.some(({ operation }) => operation.name === 'voters');
      expect(changesVoters).toBe(faults.every(({ verb }) => verb !== 'wipe'));
    }
  });

  it('keep stated sizes, fault classes and empty lists', () => {
    for (const { topology, faults, adversary } of worldsOf({
      topology: { replicas: 1 },
      chaos: ['crashes'],
      operations: [],
    }))
      expect([topology.replicas, faults.map(({ verb }) => verb), adversary.commands]).toEqual([1, ['crash'], []]);
  });
});

it('`chaos` names no setting, rare event or mutant of a protocol', () => {
  const files = readdirSync('src/search/plan', { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.ts'),
  );
  const code = files.map((name) => readFileSync(`src/search/plan/${name}`, 'utf8')).join('');
  const names = [...Object.keys({ ...raftChat.settings, ...raftChat.mutants }), ...(raftChat.sometimes ?? [])];
  expect(names.filter((name) => code.includes(`'${name}'`))).toEqual([]);
  expect(code).not.toMatch(/\.\.\/protocols\/|protocol\.name/);
});
