import { describe, expect, it } from 'vitest';
import type { Simulator } from '../../../../src/simulator/index.ts';
import { type Boot, testSimulator } from '../../../support/test-simulator.ts';

/** Node 1 sends packets p20, p30 … to node 2 at these times, to land 10 us later. */
function sender(...atUs: readonly number[]): Boot {
  return (host) => {
    for (const at of atUs) host.setTimer(`${at}`, at, () => host.send(2, { kind: `p${at}` }));
    return { receive: () => undefined };
  };
}

/** What a node handles, and when: packets, a timer at 35 and operations. */
function receiver(log: string[], nowUs: () => number): Boot {
  return (host) => {
    const say = (what: string) => void log.push(`${nowUs()} ${what}`);
    host.setTimer('t', 35, () => say('timer'));
    return { receive: (_from, { kind }) => say(kind), perform: ({ kind }) => say(kind) };
  };
}

function runWith(sends: readonly number[], act: (simulator: Simulator) => void) {
  const log: string[] = [];
  const { simulator, notes } = testSimulator([sender(...sends), receiver(log, () => simulator.nowUs)]);
  act(simulator);
  simulator.run();
  return {
    log,
    facts: notes.lines.filter((line) => / 2\b/.test(line)),
    counted: Object.fromEntries(simulator.counters.all),
  };
}

describe('a slow node', () => {
  it('delays each handler, and queues later events', () => {
    const { log, facts, counted } = runWith([10, 15, 16, 200], (world) => {
      world.schedule(5, () => world.nodeControl.slowDown(2, 'slow', 30));
    });
    expect(log).toEqual(['20 p10', '50 p15', '80 p16', '110 timer', '210 p200']);
    expect(facts).toEqual(['booted 2 1', 'degraded 2 slow']);
    expect(counted).toEqual({ slow: 1 });
  });

  it('handles its queue at once when the slowdown ends', () => {
    const { log, facts } = runWith([10, 15, 16], (world) => {
      world.schedule(5, () => world.nodeControl.slowDown(2, 'slow', 1_000));
      world.schedule(100, () => world.nodeControl.endSlowdown(2, 'slow'));
    });
    expect(log).toEqual(['20 p10', '100 p15', '100 p16', '100 timer']);
    expect(facts).toEqual(['booted 2 1', 'degraded 2 slow', 'recovered 2 slow']);
  });

  it('handles operations at once, and they take time too', () => {
    const { log } = runWith([10, 15], (world) => {
      world.schedule(5, () => world.nodeControl.slowDown(2, 'slow', 30));
      world.schedule(22, () => void world.perform(2, { kind: 'connect' }));
    });
    expect(log).toEqual(['20 p10', '22 connect', '80 p15', '110 timer']);
  });

  it('spends no time on stale timers', () => {
    const fired: string[] = [];
    const boot: Boot = (host) => {
      host.setTimer('a', 10, () => void fired.push(`a at ${simulator.nowUs}`));
      host.setTimer('b', 10, () => void fired.push(`b at ${simulator.nowUs}`));
      host.clearTimer('a');
      return { receive: () => undefined };
    };
    const { simulator } = testSimulator([boot]);
    simulator.schedule(5, () => simulator.nodeControl.slowDown(1, 'slow', 1_000));
    simulator.run();
    expect(fired).toEqual(['b at 10']);
  });

  it('can be paused meanwhile, and is fast again after a restart', () => {
    const paused = runWith([10, 15, 16], (world) => {
      world.schedule(5, () => world.nodeControl.slowDown(2, 'slow', 30));
      world.schedule(40, () => world.nodeControl.pause(2));
      world.schedule(100, () => world.nodeControl.resume(2));
    });
    expect(paused.log).toEqual(['20 p10', '100 p15', '130 p16', '160 timer']);
    const restarted = runWith([10, 15, 16, 60, 60], (world) => {
      world.schedule(5, () => world.nodeControl.slowDown(2, 'slow', 30));
      world.schedule(40, () => world.nodeControl.crash(2));
      world.schedule(50, () => world.nodeControl.restart(2));
    });
    expect(restarted.log).toEqual(['20 p10', '70 p60', '85 timer']);
    expect(restarted.facts).toEqual([
      'booted 2 1',
      'degraded 2 slow',
      'crashed 2 false',
      'recovered 2 slow',
      'booted 2 2',
    ]);
  });

  it('has disk operations on time, and queues their callbacks', () => {
    const log: string[] = [];
    const boot: Boot = (host) => {
      for (const file of ['a', 'b'])
        host.disk.write(file, 0, Uint8Array.of(7), () => void log.push(`${file} at ${simulator.nowUs}`));
      return { receive: () => undefined };
    };
    const { simulator } = testSimulator([boot]);
    simulator.schedule(1, () => simulator.nodeControl.slowDown(1, 'slow', 100));
    simulator.run();
    expect(log).toEqual(['a at 10', 'b at 110']);
  });
});

describe('a client that stops reading', () => {
  it('queues packets, while timers and operations continue', () => {
    const { log, facts, counted } = runWith([10, 15], (world) => {
      world.schedule(15, () => world.nodeControl.slowDown(2, 'stop-reading'));
      world.schedule(40, () => void world.perform(2, { kind: 'connect' }));
      world.schedule(100, () => world.nodeControl.endSlowdown(2, 'stop-reading'));
    });
    expect(log).toEqual(['35 timer', '40 connect', '100 p10', '100 p15']);
    expect(facts).toContain('degraded 2 stop-reading');
    expect(facts.at(-1)).toBe('recovered 2 stop-reading');
    expect(counted).toEqual({ 'stop-reading': 1 });
  });

  it('reads again after heal, and has lost its queue after a crash', () => {
    const healed = runWith([10], (world) => {
      world.schedule(15, () => world.nodeControl.slowDown(2, 'stop-reading'));
      world.schedule(90, () => world.heal());
    });
    expect(healed.log).toEqual(['35 timer', '90 p10']);
    const crashed = runWith([10], (world) => {
      world.schedule(15, () => world.nodeControl.slowDown(2, 'stop-reading'));
      world.schedule(30, () => world.nodeControl.crash(2));
      world.schedule(31, () => world.nodeControl.restart(2));
    });
    expect(crashed.log).toEqual(['66 timer']);
  });

  it('can be slow at the same time', () => {
    const { log } = runWith([10, 11, 12], (world) => {
      world.schedule(16, () => world.nodeControl.slowDown(2, 'slow', 20));
      world.schedule(17, () => world.nodeControl.slowDown(2, 'stop-reading'));
      world.schedule(100, () => world.nodeControl.endSlowdown(2, 'stop-reading'));
    });
    expect(log).toEqual(['35 timer', '100 p10', '120 p11', '140 p12']);
  });
});

describe('a wiped disk', () => {
  it('retires its node', () => {
    const log: string[] = [];
    const boot: Boot = (host) => {
      host.disk.list((_error, files) => void log.push(`${simulator.nowUs} finds ${files.join()}`));
      host.disk.write('a', 0, Uint8Array.of(1), () => log.push('written'));
      return { receive: () => undefined };
    };
    const removed: string[] = [];
    const durableChangeListener = {
      changed: () => undefined,
      removed: (_node: number, file: string) => void removed.push(file),
      synced: () => undefined,
    };
    const { simulator, notes } = testSimulator([boot], {
      initialFiles: [new Map([['f', Uint8Array.of(7)]])],
      durableChangeListener,
    });
    simulator.schedule(15, () => simulator.nodeControl.slowDown(1, 'slow', 50));
    simulator.schedule(20, () => {
      simulator.nodeControl.wipe(1);
      simulator.nodeControl.wipe(1);
      simulator.nodeControl.restart(1);
      simulator.nodeControl.powerLoss([1]);
      simulator.heal();
    });
    simulator.run();
    expect(log).toEqual(['10 finds f', 'written']);
    expect(notes.lines).toEqual(['booted 1 1', 'degraded 1 slow', 'crashed 1 false', 'recovered 1 slow', 'retired 1']);
    expect(Object.fromEntries(simulator.counters.all)).toEqual({ slow: 1, wipe: 1 });
    // What was once durable counts for what was acted on then.
    expect(removed).toEqual([]);
  });
});
