import { describe, expect, it } from 'vitest';
import { Nemesis } from '../../../../src/run/nemesis/nemesis.ts';
import { withIds } from '../../../../src/scenario/index.ts';
import type { FaultAction, FaultRule, Target } from '../../../../src/scenario/types.ts';
import { overrideOf } from '../../../support/decisions.ts';
import { byHand, FakeSimulator } from '../../scenario/faults/fake-simulator.ts';

const named = (...names: readonly string[]): Target => ({ kind: 'named', names });
const clients: Target = { kind: 'all', role: 'client' };
const exactly = (value: number) => ({ min: value, max: value });
const once = (atUs: number, act: FaultAction): FaultRule => ({
  timing: { kind: 'at', atUs },
  atLeast: undefined,
  ...act,
});

function inject(simulator: FakeSimulator, ...rules: readonly FaultRule[]) {
  const nemesis = new Nemesis({
    simulator,
    actions: { faults: withIds(rules), tests: [] },
    leaderOf: () => undefined,
    chaosEndUs: 100_000,
  });
  nemesis.start();
  return { log: simulator.runUntil(90_000), acts: nemesis.faultCounts };
}

describe('slowdowns', () => {
  it('have a cost per node, and end', () => {
    const slow: FaultAction = { verb: 'slow', target: named('s1', 'c1'), cost: { min: 1, max: 99 }, for: exactly(50) };
    const world = new FakeSimulator(
      's1 c1',
      byHand([
        ['fault slow-s1+c1 #1 happens', 1],
        ['fault slow-s1+c1 #1 cost c1', 7],
      ]),
    );
    expect(inject(world, once(10, slow)).log).toEqual([
      '10 slow at 50 s1',
      '10 slow at 7 c1',
      '60 no more slow s1',
      '60 no more slow c1',
    ]);
  });

  it('of reading only hit clients, and no client twice', () => {
    const node: Target = { kind: 'one', role: 'node' };
    const stop: FaultAction = { verb: 'stop-reading', target: node, for: exactly(50) };
    const world = new FakeSimulator('s1 c1');
    const { log, acts } = inject(world, once(10, stop), once(20, stop));
    expect(log).toEqual(['10 stop-reading c1', '60 no more stop-reading c1']);
    expect(acts).toEqual([1, 0]);
  });

  it('end with a restart, which leaves later ones alone', () => {
    const stop: FaultAction = { verb: 'stop-reading', target: named('c1'), for: exactly(100) };
    const crash: FaultAction = { verb: 'crash', target: named('c1'), restart: exactly(5) };
    const { log } = inject(new FakeSimulator('c1'), once(10, stop), once(20, crash), once(50, stop));
    expect(log).toEqual([
      '10 stop-reading c1',
      '20 crash c1',
      '25 restart c1',
      '50 stop-reading c1',
      '150 no more stop-reading c1',
    ]);
  });
});

describe('a storm', () => {
  const storm = (fractionPpm: number): FaultAction => {
    return { verb: 'storm', target: clients, fraction: fractionPpm, jitter: { min: 0, max: 20 }, for: exactly(100) };
  };

  it('disconnects all clients at once, and connects them again within a window', () => {
    const world = new FakeSimulator('s1 c1 c2 c3 c4 c5 c6');
    const { log, acts } = inject(world, once(10, storm(1_000_000)));
    expect(log.slice(0, 6)).toEqual(['c1', 'c2', 'c3', 'c4', 'c5', 'c6'].map((name) => `10 disconnect ${name}`));
    const back = log.slice(6).map((line) => line.split(' '));
    expect(back.map(([, verb]) => verb)).toEqual(Array(6).fill('connect'));
    const times = back.map(([at]) => Number(at));
    expect(Math.min(...times)).toBeGreaterThanOrEqual(110);
    expect(Math.max(...times)).toBeLessThanOrEqual(130);
    expect(new Set(times).size).toBeGreaterThan(2);
    expect(acts).toEqual([1]);
    expect(Object.fromEntries(world.counters.all)).toEqual({ storm: 1, disconnect: 6 });
  });

  it('includes a share of the clients; excluding one does not change the others', () => {
    const names = 'c1 c2 c3 c4 c5 c6 c7 c8';
    const whole = inject(new FakeSimulator(names), once(10, storm(500_000))).log;
    const taken = whole.filter((line) => line.includes('disconnect')).map((line) => line.split(' ')[2]);
    expect(taken.length).toBeGreaterThan(1);
    expect(taken.length).toBeLessThan(8);
    const without = overrideOf(`fault storm-clients #1 joins ${taken[0]}`, 0);
    const less = new FakeSimulator(names, { seed: '1', overrides: [without] });
    expect(inject(less, once(10, storm(500_000))).log).toEqual(whole.filter((line) => !line.endsWith(` ${taken[0]}`)));
  });

  it('does not happen if no client is included', () => {
    const world = new FakeSimulator('c1', byHand([['fault storm-clients #1 happens', 1]]));
    expect(inject(world, once(10, storm(1_000_000)))).toEqual({ log: [], acts: [0] });
  });
});

describe('clock faults', () => {
  it('step forward or back, as drawn or configured', () => {
    const step = (direction: 'forward' | 'back' | 'either'): FaultAction => {
      return { verb: 'clock-step', target: named('s1'), by: exactly(7), direction };
    };
    const taken = ['', '/2', '/3', '/4'].map((nth) => [`fault clock-step-s1${nth} #1 happens`, 1] as const);
    const world = new FakeSimulator('s1', byHand([...taken, ['fault clock-step-s1/2 #1 direction s1', 1]]));
    const { log } = inject(
      world,
      once(1, step('either')),
      once(2, step('either')),
      once(3, step('forward')),
      once(4, step('back')),
    );
    expect(log).toEqual(['1 step by -7 s1', '2 step by 7 s1', '3 step by 7 s1', '4 step by -7 s1']);
  });

  it('freeze each clock of a node once at a time, whether the node runs or not', () => {
    const freeze = (clock: 'wall' | 'monotonic'): FaultAction => {
      return { verb: 'clock-freeze', target: named('s1'), clock, for: exactly(50) };
    };
    const world = new FakeSimulator('s1');
    world.named('s1').state = 'down';
    const { log, acts } = inject(
      world,
      once(10, freeze('wall')),
      once(20, freeze('wall')),
      once(30, freeze('monotonic')),
    );
    expect(log).toEqual(['10 freeze wall s1', '30 freeze monotonic s1', '60 thaw wall s1', '80 thaw monotonic s1']);
    expect(acts).toEqual([1, 0, 1]);
  });
});

describe('a wipe', () => {
  it('hits a node once, whether it runs or not, and is never undone', () => {
    const wipe: FaultAction = { verb: 'wipe', target: { kind: 'one', role: 'replica' } };
    const crash: FaultAction = { verb: 'crash', target: named('s1'), restart: exactly(20) };
    const { log, acts } = inject(new FakeSimulator('s1 c1'), once(5, crash), once(10, wipe), once(50, wipe));
    expect(log).toEqual(['5 crash s1', '10 wipe s1']);
    expect(acts).toEqual([1, 1, 0]);
  });
});

describe('a crash or a power loss with `restart: never`', () => {
  it('retires the node, and does not restart it', () => {
    const crash: FaultAction = { verb: 'crash', target: named('c1'), restart: 'never' };
    const dark: FaultAction = {
      verb: 'power-loss',
      'file-system': 'ext4',
      loses: undefined,
      target: named('s1', 's2'),
      restart: 'never',
    };
    const { log, acts } = inject(new FakeSimulator('s1 s2 c1'), once(5, crash), once(10, dark), once(20, crash));
    expect(log).toEqual(['5 crash c1', '5 retire c1', '10 power-loss s1 s2', '10 retire s1', '10 retire s2']);
    expect(acts).toEqual([1, 1, 0]);
  });

  it('prevents the restart of an earlier fault', () => {
    const soon: FaultAction = {
      verb: 'power-loss',
      'file-system': 'ext4',
      loses: undefined,
      target: named('s1'),
      restart: exactly(50),
    };
    const never: FaultAction = {
      verb: 'power-loss',
      'file-system': 'ext4',
      loses: undefined,
      target: named('s1', 's2'),
      restart: 'never',
    };
    const { log } = inject(new FakeSimulator('s1 s2'), once(5, soon), once(10, never));
    expect(log).toEqual(['5 power-loss s1', '10 power-loss s1 s2', '10 retire s1', '10 retire s2']);
  });
});
