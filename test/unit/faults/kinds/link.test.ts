import { describe, expect, it } from 'vitest';
import { Nemesis } from '../../../../src/run/nemesis/nemesis.ts';
import type { CutShape, FaultAction, Target } from '../../../../src/scenario/types.ts';
import type { Schedule } from '../../../../src/simulator/random/index.ts';
import { overrideOf } from '../../../support/decisions.ts';
import { byHand, FakeSimulator } from '../fake-simulator.ts';

const one = (role: 'replica' | 'client' | 'node'): Target => ({ kind: 'one', role });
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
    rules: [rule],
    leaderOf: () => undefined,
    chaosEndUs: 1_000_000,
    ...(nodesByRegion === undefined ? {} : { nodesByRegion }),
  });
  made.start();
  const log = simulator.runUntil(1_000_000);
  expect(made.faultCounts[0]).toBe(simulator.counters.of(act.verb));
  return { log, world: simulator, acts: made.faultCounts[0] };
}

const seeds = Array.from({ length: 40 }, (_, n): Schedule => ({ base: { seed: String(n) }, overrides: [] }));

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
  return { verb: 'partition', cut, for: exactly(50) };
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
    expect(acted('s1 s2 c1', { verb: 'clog', cut, for: exactly(70) }).log).toEqual([
      '0 clog s1 > c1',
      '70 restore s1 > c1',
    ]);
  });
});

describe('a flapping link', () => {
  const cut: CutShape = { kind: 'one-way', from: named('s1'), to: named('s2') };
  const flap: FaultAction = { verb: 'flap', cut, down: exactly(10), up: exactly(20), for: exactly(66) };

  it('goes down and up until the fault ends, and is then up', () => {
    expect(acted('s1 s2', flap).log.map((line) => line.split(' ').slice(0, 2).join(' '))).toEqual([
      '0 cut',
      '10 restore',
      '30 cut',
      '40 restore',
      '60 cut',
      '66 restore',
    ]);
  });

  it('has a decision for each time that it goes down', () => {
    const wild: FaultAction = { ...flap, down: { min: 1, max: 19 }, up: { min: 1, max: 39 } };
    const happens = ['fault flap-s1-to-s2 #1 happens', 1] as const;
    const plain = acted('s1 s2', wild, { schedule: byHand([happens]) }).log;
    const later = acted('s1 s2', wild, { schedule: byHand([happens, ['fault flap-s1-to-s2 #1 up #2', 25]]) }).log;
    expect(plain.slice(0, 4)).toEqual(later.slice(0, 4));
    expect([plain[4]?.split(' ')[0], later[4]?.split(' ')[0]]).toEqual(['60', '65']);
  });
});

describe('a grey link', () => {
  it('covers the links between the target and all other nodes', () => {
    const act: FaultAction = {
      verb: 'grey',
      target: named('s1'),
      loss: 200_000,
      delay: exactly(1),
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

describe('a swizzle', () => {
  const swizzle: FaultAction = { verb: 'swizzle', target: all('server'), for: exactly(900) };
  const timesOf = (log: readonly string[], verb: string) =>
    new Map(
      log.filter((line) => line.includes(` ${verb} `)).map((line) => [line.split(' ')[2], Number(line.split(' ')[0])]),
    );

  it('clogs about half of the nodes one by one in the first third, and releases them in the last third in another order', () => {
    let clogged = 0;
    let reordered = 0;
    for (const schedule of seeds) {
      const { log } = acted('s1 s2 s3 s4 s5 s6', swizzle, { schedule });
      const nodes = [...timesOf(log, 'clog').keys()];
      const alone = log.filter((line) => / s\d >/.test(line));
      const begun = timesOf(alone, 'clog');
      const ended = timesOf(alone, 'restore');
      for (const us of begun.values()) expect(us).toBeLessThanOrEqual(300);
      for (const us of ended.values()) expect(us).toBeGreaterThanOrEqual(600);
      expect([...ended.keys()].sort()).toEqual([...begun.keys()].sort());
      clogged += begun.size;
      if ([...ended.keys()].join() !== [...begun.keys()].join()) reordered++;
      expect(nodes.length).toBeGreaterThanOrEqual(begun.size);
    }
    expect(clogged).toBeGreaterThan(80);
    expect(clogged).toBeLessThan(160);
    expect(reordered).toBeGreaterThan(20);
  });

  it('keeps all other times if one node is excluded', () => {
    const schedule: Schedule = { base: { seed: '5' }, overrides: [] };
    const whole = acted('s1 s2 s3 s4 s5 s6', swizzle, { schedule }).log;
    const someone = whole[0]?.split(' ')[2] ?? '';
    const overrides = [overrideOf(`fault swizzle-servers #1 clogs ${someone}`, 0)];
    const less = acted('s1 s2 s3 s4 s5 s6', swizzle, { schedule: { ...schedule, overrides } }).log;
    const isTheirs = (line: string) => new RegExp(`^\\d+ (clog|restore) (${someone} > |.* > ${someone}$)`).test(line);
    expect(whole.filter(isTheirs)).toHaveLength(4);
    // Who clogs alone is named on one side; every other line names it among the rest.
    expect(less).toEqual(whole.filter((line) => !isTheirs(line)));
  });

  it('does not count if the run heals before the first clog', () => {
    const simulator = new FakeSimulator('s1 s2 s3 s4 s5 s6', { base: { seed: '5' }, overrides: [] });
    const rule = { timing: { kind: 'at', atUs: 0 }, atLeast: undefined, ...swizzle } as const;
    const nemesis = new Nemesis({ simulator, rules: [rule], leaderOf: () => undefined, chaosEndUs: 900 });
    nemesis.start();
    simulator.runUntil(0);
    nemesis.freeze();
    expect(simulator.runUntil(900)).toEqual([]);
    expect([nemesis.faultCounts[0], simulator.counters.of('swizzle')]).toEqual([0, 0]);
  });

  it('does not happen with default values', () => {
    const happens = byHand([['fault swizzle-servers #1 happens', 1]]);
    expect(acted('s1 s2 s3', swizzle, { schedule: happens })).toMatchObject({ log: [], acts: 0 });
  });
});

describe('a half-open link', () => {
  const act: FaultAction = { verb: 'half-open', target: one('client'), for: exactly(30) };

  it('loses packets in one random direction', () => {
    const cuts = seeds.map((schedule) => acted('s1 g1 c1', act, { schedule }).log.join());
    expect(new Set(cuts)).toEqual(
      new Set(['0 cut c1 > s1 g1,30 restore c1 > s1 g1', '0 cut s1 g1 > c1,30 restore s1 g1 > c1']),
    );
  });

  it('belongs to a client, and each of several clients has its own direction', () => {
    expect(acted('s1 c1', { ...act, target: one('replica') }).acts).toBe(0);
    const both = seeds.map((schedule) => {
      const { log } = acted('s1 c1 c2', { ...act, target: all('client') }, { schedule });
      return log.slice(0, 2).join();
    });
    expect(new Set(both).size).toBe(4);
  });
});

it('a split draws a side for each node, so that a lone replica may keep its client', () => {
  const split = partition({ kind: 'split', target: all('node') });
  const cuts = seeds.map((schedule) => [...deafness(acted('r1 r2 c1', split, { schedule }).log)].sort().join(' '));
  expect(new Set(cuts).size).toBe(4);
  expect(cuts).toContain('c1<r2 r1<r2 r2<c1 r2<r1');
});
