import { describe, expect, it } from 'vitest';
import { protocolSystem } from '../../../../src/run/index.ts';
import { DamageTracker } from '../../../../src/run/nemesis/damage-tracker.ts';
import { outcomeOf } from '../../../support/fixture-chat.ts';
import { inlineScenario } from '../../../support/inline-scenario.ts';
import { run } from '../../../support/run.ts';
import { optionsOf } from '../../../support/run-options.ts';

const nodes = [
  ...[1, 1, 1, 2, 2, 2].map((shard) => ({ role: 'replica', shard }) as const),
  { role: 'gateway' } as const,
  { role: 'client' } as const,
];
const voting = (voters: (shard: number) => number[]) => ({
  requiredVoterSets: (shard: number) => [voters(shard)],
  shardsOf: (room?: string) => (room === undefined ? [1, 2] : [Number(room)]),
});
const twoShards = voting((shard) => (shard === 1 ? [1, 2, 3] : [4, 5, 6]));
const budget = (damaged: number) => new DamageTracker({ damaged, lost: 0 }, nodes, twoShards);

describe('the model', () => {
  it('allows bad copies on as many replicas per shard as the protocol declares', () => {
    const one = budget(1);
    for (const node of [2, 2, 5]) one.recordDamage(node, 'rot');
    expect([one.isExceeded, one.exceededBy]).toEqual([false, []]);
    expect([1, 2, 3, 4, 5, 6].filter((node) => one.allowsBadCopy(node))).toEqual([2, 5]);
    one.recordDamage(3, 'rot');
    expect([one.isExceeded, one.exceededBy]).toEqual([true, ['rot']]);
  });

  it('allows all but one of the redundant files of a node to go bad', () => {
    const made = new DamageTracker(
      { damaged: 1, lost: 0, redundantFiles: ['hard-state-1', 'hard-state-2'] },
      nodes,
      twoShards,
    );
    for (const file of ['hard-state-2', 'log', 'hard-state-2']) made.recordDamage(2, 'rot', file);
    expect(['hard-state-1', 'hard-state-2', 'log'].filter((file) => made.allowsBadCopy(2, file))).toEqual([
      'hard-state-2',
      'log',
    ]);
    expect([made.allowsBadCopy(5, 'hard-state-1'), made.exceededBy]).toEqual([true, []]);
    made.recordDamage(2, 'rot', 'hard-state-1');
    expect(made.exceededBy).toEqual(['rot']);
  });

  it('allows no bad copy without a declaration', () => {
    for (const made of [budget(0), new DamageTracker({ damaged: 0, lost: 0 }, nodes, twoShards)]) {
      expect(made.allowsBadCopy(1)).toBe(false);
      made.recordDamage(1, 'rot');
      expect(made.exceededBy).toEqual(['rot']);
    }
  });

  it('allows no bad copy on nodes that are no replicas', () => {
    expect([7, 8].filter((node) => budget(3).allowsBadCopy(node))).toEqual([]);
  });

  it('allows as many lost replicas per shard as declared, besides bad copies', () => {
    const one = new DamageTracker({ damaged: 1, lost: 1 }, nodes, twoShards);
    for (const node of [2, 5, 7, 8]) one.recordDamage(node, 'wipe');
    expect(one.exceededBy).toEqual([]);
    expect(one.allowsBadCopy(1)).toBe(true);
    one.recordDamage(3, 'wipe');
    expect(one.exceededBy).toEqual(['wipe']);
  });

  it('allows any minority of the current voters to be lost, if declared', () => {
    let voters = [1, 2, 3];
    const five = [1, 1, 1, 1, 1].map((shard) => ({ role: 'replica', shard }) as const);
    const made = new DamageTracker(
      { damaged: 0, lost: 'minority' },
      five,
      voting(() => voters),
    );
    made.recordDamage(3, 'wipe');
    voters = [1, 2, 4];
    made.recordDamage(2, 'wipe');
    expect(made.exceededBy).toEqual([]);
    made.recordDamage(1, 'wipe');
    expect(made.exceededBy).toEqual(['wipe']);
  });

  it('counts bad copies towards that minority', () => {
    const three = [1, 1, 1].map((shard) => ({ role: 'replica', shard }) as const);
    const made = new DamageTracker({ damaged: 1, lost: 'minority' }, three, twoShards);
    expect(made.allowsBadCopy(1)).toBe(true);
    made.recordDamage(2, 'wipe');
    expect(made.allowsBadCopy(1)).toBe(false);
    const other = new DamageTracker({ damaged: 1, lost: 'minority' }, three, twoShards);
    other.recordDamage(1, 'rot');
    other.recordDamage(2, 'wipe');
    expect(other.exceededBy).toEqual(['wipe']);
  });

  it('goes by the voters now, whenever the damage happened', () => {
    let voters = [1, 2, 3];
    const made = new DamageTracker(
      { damaged: 1, lost: 'minority' },
      nodes,
      voting(() => voters),
    );
    made.recordDamage(1, 'rot');
    const exceeded = [[1, 2], [1], [2]].map((next) => {
      voters = next;
      return made.isExceeded;
    });
    expect(exceeded).toEqual([false, true, false]);
    made.retired(3);
    voters = [2, 3];
    expect(made.exceededBy).toEqual(['retire']);
  });

  it('exempts only the damaged shard, or the damaged client', () => {
    const made = budget(0);
    made.recordDamage(1, 'rot');
    const findings = [{ nodes: [8], room: '1' }, { nodes: [8], room: '2' }, { nodes: [2] }, { nodes: [5] }];
    expect(findings.map((finding) => made.exempts(finding))).toEqual([true, false, true, false]);
    made.recordDamage(8, 'rot');
    expect(findings.map((finding) => made.exempts(finding))).toEqual([true, true, true, false]);
  });

  it('is always exceeded by the loss of a fixed leader', () => {
    const generous = new DamageTracker(
      { damaged: 0, lost: 3 },
      [{ role: 'replica', isFixedLeader: true }, { role: 'replica' }],
      twoShards,
    );
    generous.recordDamage(2, 'wipe');
    expect(generous.exceededBy).toEqual([]);
    generous.recordDamage(1, 'wipe');
    expect(generous.exceededBy).toEqual(['wipe']);
  });

  it.each(['lying-sync', 'rot-of-last-batch'] as const)('is always exceeded by %s', (fault) => {
    const generous = budget(3);
    generous.recordDamage(1, fault);
    expect(generous.exceededBy).toEqual([fault]);
  });
});

describe('a lone replica that falls silent because its disk rots', () => {
  const { scenario, protocol } = inlineScenario(
    `protocol: raft-chat, topology: { replicas: 1, clients: 2 }, workload: { broadcasts: 20, every: 20ms },
    faults: [{ at: 300ms, rot: replica, exempt: last-batch }, { at: 310ms, crash: replica, restart: 10ms }]`,
  );
  const judged = (damaged: number) => {
    const other = { ...scenario, model: { ...scenario.model, damaged, lost: 0 } };
    const result = run(optionsOf(protocolSystem(protocol), other, '2'));
    return { outcome: outcomeOf(result), outsideModel: result.outsideModel };
  };

  it('passes if that exceeds its budget, and is stuck otherwise', () => {
    expect(judged(0)).toEqual({ outcome: 'passed', outsideModel: ['rot'] });
    expect(judged(1)).toEqual({ outcome: 'stuck', outsideModel: [] });
  });
});

describe('a run of raft-chat', () => {
  const judged = (keys: string) => {
    const { scenario, protocol } = inlineScenario(
      `protocol: raft-chat, heal: { within: 2s }, workload: { broadcasts: 40, every: 30ms, reads: 10 }, ${keys}`,
    );
    const result = run(optionsOf(protocolSystem(protocol), scenario));
    return [outcomeOf(result), ...result.outsideModel];
  };
  const voters = (at: string, replicas: string) =>
    `topology: { clients: 2 }, disk: { sector: 64B }, operations: [{ at: ${at}, node: s1r1, command: voters, arguments: { replicas: ${replicas} } }]`;
  const rot = 'faults: [{ at: 500ms, rot: s1r1, exempt: last-batch }, { at: 1s, power-loss: s1r1, restart: 10ms }]';

  it('exceeds the budget if the operator leaves only a voter that rotted before', () => {
    expect(judged(`${voters('600ms', '1')}, ${rot}`)).toEqual(['passed', 'rot']);
  });

  it('is within the budget if one of two voters rots', () => {
    expect(judged(`${voters('100ms', '1 2')}, ${rot}`)).toEqual(['passed']);
  });

  it('exempts reads that wait behind a read of a deleted room in a lost shard', () => {
    const keys = `topology: { shards: 2, clients: 2, rooms: 3 }, faults: [{ at: 3s, wipe: [s2r1, s2r2] }],
      operations: [{ at: 2s, node: gw1, command: delete, arguments: { room: general } },
        { at: 4s, client: c1, read: general }, { at: 5s, client: c1, read: random }]`;
    expect(judged(keys)).toEqual(['passed', 'wipe']);
  });

  it('is stuck if one shard stands still while another is outside the model', () => {
    const wiped = 'topology: { shards: 2, clients: 2, rooms: 3 }, faults: [{ at: 600ms, wipe: [s1r1, s1r2] }';
    expect(judged(`${wiped}]`)).toEqual(['passed', 'wipe']);
    expect(judged(`${wiped}, { at: 600ms, crash: [s2r1, s2r2], restart: never }]`)).toEqual(['stuck', 'wipe']);
  });
});
