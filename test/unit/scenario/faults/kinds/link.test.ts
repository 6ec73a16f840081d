import { describe, expect, it } from 'vitest';
import { Nemesis } from '../../../../../src/run/nemesis/nemesis.ts';
import { withIds } from '../../../../../src/scenario/index.ts';
import type { CutShape, FaultAction, Target } from '../../../../../src/scenario/types.ts';
import type { Schedule } from '../../../../../src/simulator/random/index.ts';
import { byHand, FakeSimulator } from '../fake-simulator.ts';

const all = (role: 'replica' | 'client' | 'server' | 'node'): Target => ({ kind: 'all', role });
const named = (...names: readonly string[]): Target => ({ kind: 'named', names });
const exactly = (us: number) => ({ min: us, max: us });

interface Staging {
  readonly schedule?: Schedule | undefined;
  readonly zones?: ReadonlyMap<string, readonly number[]>;
}

/** One act at 0, and all that came of it. */
function acted(names: string, act: FaultAction, { schedule, zones: nodesByRegion }: Staging = {}) {
  const simulator = new FakeSimulator(names, schedule);
  const rule = { timing: { kind: 'at', atUs: 0 }, atLeast: undefined, ...act } as const;
  const made = new Nemesis({
    simulator,
    actions: { faults: withIds([rule]), tests: [] },
    leaderOf: () => undefined,
    chaosEndUs: 1_000_000,
    ...(nodesByRegion === undefined ? {} : { nodesByRegion }),
  });
  made.start();
  const log = simulator.runUntil(1_000_000);
  expect(made.faultCounts[0]).toBe(simulator.counters.of(act.verb));
  return { log, world: simulator, acts: made.faultCounts[0] };
}

const seeds = Array.from({ length: 40 }, (_, n): Schedule => ({ seed: String(n), overrides: [] }));

/** Who does not hear whom, as `hearer<speaker`. */
function deafness(log: readonly string[]): ReadonlySet<string> {
  const deaf = new Set<string>();
  for (const line of log) {
    const [, verb, ...rest] = line.split(' ');
    if (verb !== 'cut') continue;
    const at = rest.indexOf('>');
    for (const from of rest.slice(0, at)) for (const to of rest.slice(at + 1)) deaf.add(`${to}<${from}`);
  }
  return deaf;
}

function partition(cut: CutShape): FaultAction {
  return { verb: 'partition', packets: undefined, cut, for: exactly(50) };
}

describe('a bridge', () => {
  it('reaches both halves, which do not reach each other and have nodes of each role', () => {
    const sides = seeds.map((schedule) => {
      const { log } = acted('s1 s2 s3 g1 c1 c2 c3 c4', partition({ kind: 'bridge', target: named('s1') }), {
        schedule,
      });
      const deaf = deafness(log);
      expect([...deaf].some((pair) => pair.includes('s1'))).toBe(false);
      expect(deaf).toContain('s2<s3');
      for (const pair of deaf) expect(deaf).toContain(pair.split('<').reverse().join('<'));
      expect([...deaf].filter((pair) => /^c.<c.$/.test(pair))).toHaveLength(8);
      expect(log.filter((line) => line.startsWith('50 restore'))).toHaveLength(2);
      return log[0];
    });
    expect(new Set(sides).size).toBeGreaterThan(8);
  });

  it('keeps the sides of all other nodes if one is overridden', () => {
    const target = named('s1');
    const whole = acted('s1 s2 s3 s4 s5', partition({ kind: 'bridge', target }), {
      schedule: byHand([
        ['fault partition-bridge-s1 #1 happens', 1],
        ['fault partition-bridge-s1 #1 side s2', 1],
        ['fault partition-bridge-s1 #1 side s4', 1],
      ]),
    });
    expect(whole.log[0]).toBe('0 cut s3 s5 > s2 s4');
  });
});

describe('a ring', () => {
  const ring = partition({ kind: 'ring', target: all('replica') });

  for (const [names, majority] of [
    ['s1 s2 s3', 2],
    ['s1 s2 s3 s4', 3],
    ['s1 s2 s3 s4 s5', 3],
    ['s1 s2 s3 s4 s5 s6', 4],
    ['s1 s2 s3 s4 s5 s6 s7', 4],
  ] as const) {
    it(`of ${names.split(' ').length} lets each hear another majority`, () => {
      const nodes = names.split(' ');
      const rings = seeds.map((schedule) => {
        const deaf = deafness(acted(`${names} c1`, ring, { schedule }).log);
        expect([...deaf].some((pair) => pair.includes('c1'))).toBe(false);
        const heard = nodes.map((node) => nodes.filter((other) => !deaf.has(`${node}<${other}`)).join(' '));
        for (const who of heard) expect(who.split(' ')).toHaveLength(majority);
        expect(new Set(heard).size).toBe(nodes.length);
        return heard.join();
      });
      expect(new Set(rings).size).toBeGreaterThan(1);
    });
  }

  it('needs three nodes, and ends', () => {
    expect(acted('s1 s2 c1', ring).acts).toBe(0);
    const { log } = acted('s1 s2 s3', ring, { schedule: byHand([['fault partition-ring-replicas #1 happens', 1]]) });
    expect(log).toEqual([
      '0 cut s2 > s1',
      '0 cut s3 > s2',
      '0 cut s1 > s3',
      '50 restore s2 > s1',
      '50 restore s3 > s2',
      '50 restore s1 > s3',
    ]);
  });
});

describe('a zone', () => {
  const zones = new Map([
    ['eu', [1, 4]],
    ['us', [2]],
    ['void', []],
  ]);

  it('is cut off from all other nodes', () => {
    const { log } = acted('s1 s2 s3 c1', partition({ kind: 'zone', zone: 'eu' }), { zones });
    expect(log.slice(0, 2)).toEqual(['0 cut s1 c1 > s2 s3', '0 cut s2 s3 > s1 c1']);
    expect(acted('s1 s2 s3 c1', partition({ kind: 'zone', zone: 'void' }), { zones }).acts).toBe(0);
    expect(acted('s1 s2 s3 c1', partition({ kind: 'zone', zone: undefined })).acts).toBe(0);
  });

  it('is random if none is named', () => {
    const cuts = seeds.map((schedule) => {
      return acted('s1 s2 s3 c1', partition({ kind: 'zone', zone: undefined }), { schedule, zones }).log[0];
    });
    expect(new Set(cuts)).toEqual(new Set(['0 cut s1 c1 > s2 s3', '0 cut s2 > s1 s3 c1', undefined]));
  });
});

describe('a clog', () => {
  it('covers the links that a partition would cut, and is released', () => {
    const cut: CutShape = { kind: 'one-way', from: named('s1'), to: all('client') };
    expect(acted('s1 s2 c1', { verb: 'clog', packets: undefined, cut, for: exactly(70) }).log).toEqual([
      '0 clog s1 > c1',
      '70 restore s1 > c1',
    ]);
  });
});

describe('a grey link', () => {
  it('covers the links between the target and all other nodes', () => {
    const act: FaultAction = {
      verb: 'grey',
      target: named('s1'),
      loss: 200_000,
      delay: exactly(1),
      late: undefined,
      for: exactly(40),
    };
    expect(acted('s1 s2 c1', act).log).toEqual([
      '0 grey s1 > s2 c1',
      '0 grey s2 c1 > s1',
      '40 restore s1 > s2 c1',
      '40 restore s2 c1 > s1',
    ]);
    expect(acted('s1', act).acts).toBe(0);
  });
});

it('a split draws a side for each node, so that a lone replica may keep its client', () => {
  const split = partition({ kind: 'split', target: all('node') });
  const cuts = seeds.map((schedule) => [...deafness(acted('r1 r2 c1', split, { schedule }).log)].sort().join(' '));
  expect(new Set(cuts).size).toBe(4);
  expect(cuts).toContain('c1<r2 r1<r2 r2<c1 r2<r1');
});
