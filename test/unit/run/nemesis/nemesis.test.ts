import { describe, expect, it } from 'vitest';
import type { NodeId } from '../../../../src/contract/index.ts';
import type { NemesisOptions } from '../../../../src/run/nemesis/nemesis.ts';
import { Nemesis } from '../../../../src/run/nemesis/nemesis.ts';
import { withIds } from '../../../../src/scenario/index.ts';
import type { ClientTarget, CutShape, FaultAction, FaultRule, Target, Timing } from '../../../../src/scenario/types.ts';
import type { Override, Schedule } from '../../../../src/simulator/random/index.ts';
import { overrideOf } from '../../../support/decisions.ts';
import { scheduleOfSeed } from '../../../support/run-options.ts';
import { byHand, FakeSimulator } from '../../scenario/faults/fake-simulator.ts';

const leader: Target = { kind: 'leader', shard: undefined };
const one = (role: 'replica' | 'client' | 'server' | 'node'): Target => ({ kind: 'one', role });
const all = (role: 'replica' | 'client' | 'server' | 'node'): Target => ({ kind: 'all', role });
const named = (...names: readonly string[]): Target => ({ kind: 'named', names });
const exactly = (us: number) => ({ min: us, max: us });

function once(atUs: number, act: FaultAction): FaultRule {
  return { timing: { kind: 'at', atUs }, atLeast: undefined, ...act };
}

function again(everyUs: Extract<Timing, { kind: 'every' }>['everyUs'], act: FaultAction, untilUs?: number): FaultRule {
  return { timing: { kind: 'every', everyUs, fromUs: 0, untilUs, between: undefined }, atLeast: undefined, ...act };
}

function nemesis(
  simulator: FakeSimulator,
  rules: readonly FaultRule[],
  options: Partial<Pick<NemesisOptions, 'chaosEndUs' | 'leaderOf' | 'gatewayOf' | 'votersOf'>> = {},
): Nemesis {
  const made = new Nemesis({
    simulator,
    actions: { faults: withIds(rules), tests: [] },
    leaderOf: () => undefined,
    chaosEndUs: 100_000,
    ...options,
  });
  made.start();
  return made;
}

describe('the time of a fault', () => {
  it('is fixed for an `at` rule', () => {
    const world = new FakeSimulator('s1 s2 s3');
    const made = nemesis(world, [once(500, { verb: 'crash', target: named('s2'), restart: exactly(100) })]);
    expect(world.runUntil(90_000)).toEqual(['500 crash s2', '600 restart s2']);
    expect(made.faultCounts).toEqual([1]);
  });

  it('follows after a gap for an `every` rule, until the chaos or the rule ends', () => {
    const world = new FakeSimulator('s1 s2 s3');
    const crash = { verb: 'crash', target: one('replica'), restart: exactly(10) } as const;
    const made = nemesis(world, [again({ min: 1000, max: 3000 }, crash), again({ min: 50, max: 50 }, crash, 160)]);
    world.runUntil(200_000);
    const [often = 0, brief] = made.faultCounts;
    expect(brief).toBe(3);
    expect(often).toBeGreaterThan(33);
    expect(often).toBeLessThan(100);
    expect(world.log.some((line) => Number(line.split(' ')[0]) > 100_010)).toBe(false);
  });

  it('comes from overrides if there is no seed', () => {
    const rules = [again({ min: 1000, max: 3000 }, { verb: 'crash', target: one('replica'), restart: exactly(10) })];
    const idle = new FakeSimulator('s1 s2 s3', byHand([]));
    expect(nemesis(idle, rules).faultCounts).toEqual([0]);
    expect(idle.runUntil(90_000)).toEqual([]);
    const taken = byHand([
      ['fault crash-replica #3 happens', 1],
      ['fault crash-replica #3 target', 2],
      ['fault crash-replica #3 lasts', 77],
    ]);
    const world = new FakeSimulator('s1 s2 s3', taken);
    nemesis(world, rules);
    expect(world.runUntil(90_000)).toEqual(['6000 crash s2', '6077 restart s2']);
  });

  it('does not change if other faults or rules are added or removed', () => {
    const rules = [again({ min: 1000, max: 3000 }, { verb: 'pause', target: all('replica'), for: { min: 5, max: 9 } })];
    const run = (more: readonly FaultRule[], overrides: readonly Override[]) => {
      const world = new FakeSimulator('s1 c1', { seed: '7', overrides });
      nemesis(world, [...more, ...rules]);
      return world.runUntil(20_000);
    };
    const whole = run([], []);
    const less = run([], [overrideOf('fault pause-replicas #2 happens', 0)]);
    expect(less).toEqual([...whole.slice(0, 2), ...whole.slice(4)]);
    const more = run([once(1, { verb: 'crash', target: named('c1'), restart: exactly(1) })], []);
    expect(more.filter((line) => !line.includes('c1'))).toEqual(whole);
  });

  it('never comes once faults are frozen', () => {
    const world = new FakeSimulator('s1 s2 s3 c1');
    const made = nemesis(world, [
      once(100, { verb: 'crash', target: named('s1'), restart: exactly(900) }),
      once(100, { verb: 'disconnect', target: named('c1'), for: exactly(900), silent: false }),
      once(600, { verb: 'crash', target: named('s2'), restart: exactly(1) }),
    ]);
    world.runUntil(500);
    made.freeze();
    expect(world.runUntil(90_000)).toEqual(['100 crash s1', '100 disconnect c1']);
    expect(made.faultCounts).toEqual([1, 1, 0]);
  });
});

describe('the target', () => {
  const inject = (names: string, act: FaultAction, prepare?: (world: FakeSimulator) => void, leads?: NodeId) => {
    const world = new FakeSimulator(names);
    prepare?.(world);
    const made = nemesis(world, [once(0, act)], { leaderOf: () => leads });
    return { log: world.runUntil(0), acts: made.faultCounts[0], world };
  };
  const crash = (target: Target): FaultAction => ({ verb: 'crash', target, restart: exactly(1000) });

  it('is the leader, or another replica of the shard if the leader is not eligible', () => {
    expect(inject('s1 s2 s3', crash(leader), undefined, 3).log).toEqual(['0 crash s3']);
    const instead = ['1', '2', '3', '4', '5', '6', '7', '8'].map((seed) => {
      const world = new FakeSimulator('s1 s2 s3', { seed, overrides: [] });
      world.nodeControl.crash(3);
      nemesis(world, [once(0, crash(leader))], { leaderOf: () => 3 });
      return world.runUntil(0)[1];
    });
    expect(new Set(instead)).toEqual(new Set(['0 crash s1', '0 crash s2']));
    const other = inject('s1 s2 t1 g1 c1', crash({ kind: 'leader', shard: 2 }));
    expect(other.log).toEqual(['0 crash t1']);
  });

  it('skips nodes that are not eligible; a fault that hits no node does not count', () => {
    const prepare = (world: FakeSimulator) => {
      world.nodeControl.crash(1);
      world.nodeControl.crash(2);
    };
    expect(inject('s1 s2 s3 c1', crash(one('replica')), prepare).log.slice(2)).toEqual(['0 crash s3']);
    const none = inject('s1 s2 c1', crash(all('replica')), prepare);
    expect([none.log.slice(2), none.acts]).toEqual([[], 0]);
    const paused = (world: FakeSimulator) => world.nodeControl.pause(1);
    expect(inject('s1 c1', { verb: 'pause', target: one('replica'), for: exactly(9) }, paused).acts).toBe(0);
    expect(inject('s1 c1', crash(one('replica')), paused).acts).toBe(1);
  });

  it('can be a role, all of a role, a minority or a majority', () => {
    const sorted = (target: Target, names: string) =>
      inject(names, crash(target))
        .log.map((line) => line.split(' ')[2])
        .sort();
    expect(sorted(all('server'), 's1 g1 c1 c2')).toEqual(['g1', 's1']);
    expect(sorted(all('node'), 's1 g1 c1')).toEqual(['c1', 'g1', 's1']);
    expect(sorted(named('c2', 's1'), 's1 g1 c1 c2')).toEqual(['c2', 's1']);
    expect(new Set(sorted({ kind: 'minority' }, 's1 s2 s3 s4 s5')).size).toBe(2);
    expect(new Set(sorted({ kind: 'majority' }, 's1 s2 s3 s4 s5')).size).toBe(3);
    expect(sorted({ kind: 'majority' }, 's1 s2 s3 t1 t2 t3').join(' ')).toMatch(/^(s\d s\d|t\d t\d)$/);
    expect(sorted({ kind: 'minority' }, 's1 c1')).toEqual([]);
  });

  it('counts current voters: a minority leaves a majority of each set', () => {
    const hit = (kind: 'minority' | 'majority', sets: readonly (readonly NodeId[])[]) => {
      const world = new FakeSimulator('s1 s2 s3 s4 s5');
      const act: FaultAction = {
        verb: 'power-loss',
        'file-system': 'ext4',
        loses: undefined,
        target: { kind },
        restart: exactly(1),
      };
      nemesis(world, [again({ min: 100, max: 100 }, act)], { votersOf: () => sets });
      const groups = world.runUntil(10_000).filter((line) => line.includes('power-loss'));
      return [...new Set(groups.map((line) => line.split(' ').slice(2).sort().join(' ')))].sort();
    };
    expect(hit('minority', [[1, 2, 3]])).toEqual(['s1', 's2', 's3']);
    expect(hit('majority', [[1, 2, 3]])).toEqual(['s1 s2', 's1 s3', 's2 s3']);
    const joint = [
      [1, 2, 3, 4, 5],
      [2, 3, 4],
    ];
    expect(hit('minority', joint)).toEqual(['s2', 's3', 's4']);
  });

  it('can be a random replica of a random shard', () => {
    const world = new FakeSimulator('s1 s2 s3 t1 t2 t3');
    const minority: Target = { kind: 'minority' };
    nemesis(world, [again({ min: 100, max: 100 }, { verb: 'crash', target: minority, restart: exactly(1) })]);
    const names = world.runUntil(10_000).filter((line) => line.includes('crash'));
    expect(new Set(names.map((line) => line.split(' ')[2])).size).toBe(6);
  });

  it('must exist if it is named', () => {
    expect(() => inject('s1', crash(named('s9')))).toThrow("a fault targets 's9', but the layout has no node");
  });
});

describe('undoing a fault', () => {
  it('restarts a node once after a crash and a power loss', () => {
    const world = new FakeSimulator('s1 s2');
    nemesis(world, [
      once(100, { verb: 'crash', target: named('s1'), restart: exactly(500) }),
      once(200, {
        verb: 'power-loss',
        'file-system': 'ext4',
        loses: undefined,
        target: all('replica'),
        restart: exactly(100),
      }),
    ]);
    expect(world.runUntil(9000)).toEqual(['100 crash s1', '200 power-loss s1 s2', '300 restart s1', '300 restart s2']);
  });

  it('happens at its own time for each node of a group', () => {
    const world = new FakeSimulator('s1 s2 s3 s4');
    nemesis(world, [
      once(0, {
        verb: 'power-loss',
        'file-system': 'ext4',
        loses: undefined,
        target: all('replica'),
        restart: { min: 1, max: 1000 },
      }),
    ]);
    const times = world.runUntil(9000).map((line) => line.split(' ')[0]);
    expect(new Set(times).size).toBe(5);
  });

  it('resumes only the process that was paused', () => {
    const world = new FakeSimulator('s1');
    nemesis(world, [
      once(100, { verb: 'pause', target: named('s1'), for: exactly(500) }),
      once(200, { verb: 'crash', target: named('s1'), restart: exactly(50) }),
      once(300, { verb: 'pause', target: named('s1'), for: exactly(900) }),
    ]);
    expect(world.runUntil(9000)).toEqual([
      '100 pause s1',
      '200 crash s1',
      '250 restart s1',
      '300 pause s1',
      '1200 resume s1',
    ]);
  });

  it('connects disconnected clients as soon as they run, unless they have restarted', () => {
    const world = new FakeSimulator('c1 c2 c3');
    const made = nemesis(world, [
      once(100, { verb: 'disconnect', target: all('client'), for: exactly(500), silent: false }),
      once(150, { verb: 'disconnect', target: one('client'), for: exactly(500), silent: false }),
      once(200, { verb: 'crash', target: named('c1'), restart: exactly(50) }),
      once(200, { verb: 'pause', target: named('c2'), for: exactly(5000) }),
    ]);
    expect(world.runUntil(250).slice(0, 3)).toEqual(['100 disconnect c1', '100 disconnect c2', '100 disconnect c3']);
    expect(world.runUntil(20_000).slice(6)).toEqual(['600 connect c3', '5200 resume c2', '10600 connect c2']);
    expect(made.faultCounts).toEqual([1, 0, 1, 1]);
    expect(world.counters.of('disconnect')).toBe(3);
  });
});

describe('partitions', () => {
  const cutBy = (names: string, cut: CutShape, leads?: NodeId) => {
    const world = new FakeSimulator(names);
    const made = nemesis(world, [once(0, { verb: 'partition', packets: undefined, cut, for: exactly(50) })], {
      leaderOf: () => leads,
    });
    const log = world.runUntil(100);
    expect(made.faultCounts[0]).toBe(world.counters.of('partition'));
    return log;
  };

  it('isolate a target in both directions, and restore it', () => {
    expect(cutBy('s1 s2 g1 c1', { kind: 'isolate', target: leader }, 2)).toEqual([
      '0 cut s2 > s1 g1 c1',
      '0 cut s1 g1 c1 > s2',
      '50 restore s2 > s1 g1 c1',
      '50 restore s1 g1 c1 > s2',
    ]);
  });

  it('separate two sides without common nodes, or cut one direction', () => {
    expect(cutBy('s1 s2 g1 c1', { kind: 'between', a: named('s1', 'g1'), b: all('server') }).slice(0, 2)).toEqual([
      '0 cut s1 g1 > s2',
      '0 cut s2 > s1 g1',
    ]);
    expect(cutBy('s1 s2 g1 c1', { kind: 'one-way', from: named('c1'), to: all('server') })).toEqual([
      '0 cut c1 > s1 s2 g1',
      '50 restore c1 > s1 s2 g1',
    ]);
  });

  it('isolate a running node, unless it is named', () => {
    for (const target of [one('replica'), named('s1')]) {
      const world = new FakeSimulator('s1 s2 c1');
      world.nodeControl.crash(1);
      nemesis(world, [
        once(0, { verb: 'partition', packets: undefined, cut: { kind: 'isolate', target }, for: exactly(50) }),
      ]);
      const hit = target.kind === 'named' ? 's1 > s2 c1' : 's2 > s1 c1';
      expect(world.runUntil(0)[1]).toBe(`0 cut ${hit}`);
    }
  });

  it('do not happen if a side is empty', () => {
    expect(cutBy('s1 s2 c1', { kind: 'isolate', target: all('node') })).toEqual([]);
    expect(cutBy('s1 s2 c1', { kind: 'between', a: named('c1'), b: all('client') })).toEqual([]);
  });
});

describe('the gateway of a client', () => {
  const gatewayOf = (client: ClientTarget): Target => ({ kind: 'gateway-of', client });
  const c3 = { kind: 'named', names: ['c3'] } as const;
  const any = { kind: 'one', role: 'client' } as const;
  const crash = (client: ClientTarget) => once(0, { verb: 'crash', target: gatewayOf(client), restart: exactly(100) });
  /** `g1` to `g3` are nodes 3 to 5, `c1` to `c3` 6 to 8. */
  const hit = (client: ClientTarget, connected: Readonly<Record<number, number>>, schedule?: Schedule) => {
    const world = new FakeSimulator('s1 s2 g1 g2 g3 c1 c2 c3', schedule);
    nemesis(world, [crash(client)], { gatewayOf: (id) => connected[id] });
    return {
      hit: world.runUntil(50)[0]?.split(' ')[2],
      decisionIds: (world.decisions.recorded ?? []).map(({ decisionId }) => decisionId),
    };
  };
  const seeds = Array.from({ length: 30 }, (_, seed) => scheduleOfSeed(String(seed)));

  it('is the one that it is connected to', () => {
    for (const schedule of seeds) expect(hit(c3, { 6: 3, 8: 4 }, schedule).hit).toBe('g2');
  });

  it('is drawn among gateways if it is not connected', () => {
    const drawn = seeds.map((schedule) => hit(c3, { 6: 3 }, schedule));
    expect(new Set(drawn.map((each) => each.hit))).toEqual(new Set(['g1', 'g2', 'g3']));
    expect(drawn.flatMap(({ decisionIds }) => decisionIds)).toContain('fault crash-gateway-of-c3 #1 target');
  });

  it('is drawn among servers if there are no gateways', () => {
    const world = new FakeSimulator('s1 t1 c1 c2 c3');
    nemesis(world, [crash(c3)], { gatewayOf: (id) => (id === 5 ? 2 : undefined) });
    expect(world.runUntil(50)).toEqual(['0 crash t1']);
    const drawn = seeds.map((schedule) => {
      const lost = new FakeSimulator('s1 t1 c1 c2 c3', schedule);
      nemesis(lost, [crash(c3)]);
      return lost.runUntil(50)[0];
    });
    expect(new Set(drawn)).toEqual(new Set(['0 crash s1', '0 crash t1']));
  });

  it('may be that of any connected client', () => {
    const drawn = seeds.map((schedule) => hit(any, { 6: 3, 8: 5 }, schedule));
    expect(new Set(drawn.map((each) => each.hit))).toEqual(new Set(['g1', 'g3']));
    expect(drawn.flatMap(({ decisionIds }) => decisionIds)).toContain('fault crash-gateway-of-client #1 target client');
  });

  it('can be overridden; if the node is down, the next one is taken', () => {
    const decided = byHand([
      ['fault crash-gateway-of-c3 #1 happens', 1],
      ['fault crash-gateway-of-c3 #1 target connected', 5],
    ]);
    expect(hit(c3, { 8: 4 }, decided).hit).toBe('g3');
    const world = new FakeSimulator('s1 g1 g2 c1 c2 c3');
    world.named('g2').state = 'down';
    nemesis(world, [crash(c3)], { gatewayOf: () => 3 });
    expect(world.runUntil(50)).toEqual(['0 crash g1']);
  });
});
