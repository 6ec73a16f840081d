import { describe, expect, it } from 'vitest';
import type { Simulator, SimulatorOptions } from '../../../../src/simulator/index.ts';
import { Decisions } from '../../../../src/simulator/random/index.ts';
import { overrideOf } from '../../../support/decisions.ts';
import { type Boot, testSimulator } from '../../../support/test-simulator.ts';

/** 2026-01-01T00:00:00Z. */
const startUs = 1_767_225_600_000_000;

/** What a node's clocks show every 100 us, as `wall/monotonic`, and what the world says of it. */
function watch(untilUs: number, act: (simulator: Simulator) => void) {
  const shown: string[] = [];
  const boot: Boot = (host) => ({
    receive: () => undefined,
    perform: () => void shown.push(`${host.wallClockUs() - startUs}/${host.monotonicUs()}`),
  });
  const { simulator, notes } = testSimulator([boot]);
  for (let atUs = 100; atUs <= untilUs; atUs += 100) {
    simulator.schedule(atUs, () => void simulator.perform(1, { kind: 'connect' }));
  }
  act(simulator);
  simulator.run();
  const facts = notes.lines.filter((line) => !line.startsWith('requested'));
  return { shown, facts, counted: Object.fromEntries(simulator.counters.all) };
}

/** When timers fire that a node arms at its boot. */
function timed(
  delays: readonly number[],
  act: (simulator: Simulator) => void,
  options: Partial<SimulatorOptions> = {},
): readonly string[] {
  const fired: string[] = [];
  const boot: Boot = (host) => {
    for (const delay of delays) {
      host.setTimer(`t${delay}`, delay, () => void fired.push(`${delay} at ${simulator.nowUs}`));
    }
    return { receive: () => undefined };
  };
  const { simulator } = testSimulator([boot], options);
  act(simulator);
  simulator.run();
  return fired;
}

describe('a clock step', () => {
  it('sets the wall clock for good, leaves the monotonic one alone, and degrades nobody', () => {
    const { shown, facts, counted } = watch(400, (world) => {
      world.schedule(150, () => world.clocks.step(1, -1_000));
      world.schedule(250, () => world.clocks.step(1, 5_000));
      world.schedule(350, () => world.heal());
    });
    expect(shown).toEqual(['100/100', '-800/200', '4300/300', '4400/400']);
    expect(facts).toEqual(['booted 1 1', 'clockStepped 1 -1000', 'clockStepped 1 5000']);
    expect(counted).toEqual({ 'clock-step': 2 });
  });

  it('does not move timers', () => {
    expect(timed([500], (world) => world.schedule(100, () => world.clocks.step(1, 1_000_000)))).toEqual(['500 at 500']);
  });
});

describe('a frozen wall clock', () => {
  it('is behind afterwards, while timers fire, and degrades nobody', () => {
    const freeze = (world: Simulator) => {
      world.schedule(150, () => world.clocks.freeze(1, 'wall'));
      world.schedule(350, () => world.clocks.unfreeze(1, 'wall'));
    };
    const { shown, facts } = watch(400, freeze);
    expect(shown).toEqual(['100/100', '150/200', '150/300', '200/400']);
    expect(facts).toEqual(['booted 1 1']);
    expect(timed([200, 500], freeze)).toEqual(['200 at 200', '500 at 500']);
  });
});

describe('a frozen monotonic clock', () => {
  const freeze = (world: Simulator) => {
    world.schedule(150, () => world.clocks.freeze(1, 'monotonic'));
    world.schedule(350, () => world.clocks.unfreeze(1, 'monotonic'));
  };

  it('continues from its frozen value, and degrades its node until then', () => {
    const { shown, facts, counted } = watch(400, freeze);
    expect(shown).toEqual(['100/100', '200/150', '300/150', '400/200']);
    expect(facts).toEqual(['booted 1 1', 'degraded 1 clock-freeze', 'recovered 1 clock-freeze']);
    expect(counted).toEqual({ 'clock-freeze': 1 });
  });

  it('delays pending timers by the time that it was frozen', () => {
    expect(timed([100, 160, 200, 500], freeze)).toEqual(['100 at 100', '160 at 360', '200 at 400', '500 at 700']);
  });

  it('lets timers wait that are armed meanwhile, but for those that are due at once', () => {
    const fired: string[] = [];
    const boot: Boot = (host) => ({
      receive: () => undefined,
      perform: () => {
        for (const delay of [0, 10])
          host.setTimer(`${delay}`, delay, () => void fired.push(`${delay} at ${simulator.nowUs}`));
      },
    });
    const { simulator } = testSimulator([boot]);
    freeze(simulator);
    simulator.schedule(200, () => void simulator.perform(1, { kind: 'connect' }));
    simulator.run();
    expect(fired).toEqual(['0 at 200', '10 at 360']);
  });

  it('stays frozen over a crash, and continues at heal', () => {
    const { shown, facts } = watch(400, (world) => {
      world.schedule(150, () => world.clocks.freeze(1, 'monotonic'));
      world.schedule(220, () => world.nodeControl.crash(1));
      world.schedule(250, () => world.nodeControl.restart(1));
      world.schedule(310, () => world.heal());
    });
    expect(shown).toEqual(['100/100', '200/150', '300/150', '400/240']);
    expect(facts).toEqual([
      'booted 1 1',
      'degraded 1 clock-freeze',
      'crashed 1 false',
      'booted 1 2',
      'recovered 1 clock-freeze',
    ]);
  });
});

it('the drift of a clock moves its timers', () => {
  const drift = overrideOf('clock n1 drift', 250_000);
  const decisions = new Decisions({ seed: undefined, overrides: [drift] }, { nameOf: () => 'n1' });
  const drifting = { decisions, clocks: { skewUs: 0, driftPpm: 250_000 } };
  expect(timed([1_000], () => {}, drifting)).toEqual(['1000 at 800']);
});
