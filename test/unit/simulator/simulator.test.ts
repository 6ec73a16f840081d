import { describe, expect, it } from 'vitest';
import type { AnyPacket, Host } from '../../../src/contract/index.ts';
import { latencyDistribution, retryOnSpuriousTimeout } from '../../../src/simulator/index.ts';
import { Decisions } from '../../../src/simulator/random/index.ts';
import { overrideOf } from '../../support/decisions.ts';
import { scheduleOfSeed } from '../../support/run-options.ts';
import { type Boot, testSimulator } from '../../support/test-simulator.ts';

type Log = string[];

/** A process that writes down what arrives, and at boot does what it is told. */
function listener(log: Log, atBoot: (host: Host<AnyPacket>) => void = () => undefined): Boot {
  return (host) => {
    atBoot(host);
    return { receive: (from, packet) => void log.push(`${host.monotonicUs()} ${host.id}<${from} ${packet.kind}`) };
  };
}

describe('packets', () => {
  it('arrive after the latency of their link, a node’s own after a microsecond', () => {
    const log: Log = [];
    const sender = listener(log, (host) => {
      host.send(2, { kind: 'ping' });
      host.send(1, { kind: 'note' });
    });
    const { simulator } = testSimulator([sender, listener(log)]);
    expect(simulator.run()).toBe('idle');
    expect(log).toEqual(['1 1<1 note', '10 2<1 ping']);
  });

  it('are frozen, and copies of what the sender goes on to change', () => {
    const seen: unknown[] = [];
    const bytes = Uint8Array.of(1, 2, 3);
    const sender: Boot = (host) => {
      host.send(2, { kind: 'blob', bytes } as AnyPacket);
      bytes[0] = 9;
      return { receive: () => undefined };
    };
    const receiver: Boot = () => ({ receive: (_from, packet) => void seen.push(packet) });
    testSimulator([sender, receiver]).simulator.run();
    expect(seen).toEqual([{ kind: 'blob', bytes: Uint8Array.of(1, 2, 3) }]);
    expect(Object.isFrozen(seen[0])).toBe(true);
  });

  it('are lost and doubled as decided, and counted', () => {
    const log: Log = [];
    const sender = listener(log, (host) => {
      for (let i = 0; i < 1000; i++) host.send(2, { kind: 'ping' });
    });
    const link = { lossPpm: 200_000, duplicatePpm: 100_000 };
    const { simulator } = testSimulator([sender, listener(log)], { link });
    simulator.run();
    const { counters } = simulator;
    expect(counters.of('drop')).toBeGreaterThan(150);
    expect(counters.of('duplicate')).toBeGreaterThan(50);
    expect(log).toHaveLength(1000 - counters.of('drop') + counters.of('duplicate'));
  });

  it('overtake each other when one is held back', () => {
    const order: number[] = [];
    const sender: Boot = (host) => {
      for (let i = 0; i < 100; i++) host.send(2, { kind: 'ping', i } as AnyPacket);
      return { receive: () => undefined };
    };
    const receiver: Boot = () => ({
      receive: (_from, packet) => void order.push((packet as AnyPacket & { i: number }).i),
    });
    const { simulator } = testSimulator([sender, receiver], { link: { reorderPpm: 300_000 } });
    simulator.run();
    expect(order).not.toEqual([...order].sort((a, b) => a - b));
    expect([...order].sort((a, b) => a - b)).toEqual(Array.from({ length: 100 }, (_, i) => i));
    expect(simulator.counters.of('reorder')).toBeGreaterThan(0);
  });

  it('vanish while a cut is in force, in its direction alone', () => {
    const log: Log = [];
    const ping = (to: number) =>
      listener(log, (host) => host.setTimer('ping', 100, () => host.send(to, { kind: 'ping' })));
    const { simulator } = testSimulator([ping(2), ping(1)]);
    simulator.schedule(50, () => {
      const cut = simulator.links.cut([1], [2]);
      simulator.schedule(150, () => simulator.links.end(cut));
    });
    simulator.run();
    expect(log).toEqual(['110 1<2 ping']);
    expect(simulator.counters.of('cut')).toBe(1);
  });

  it('that are under way when a cut comes into force still land', () => {
    const log: Log = [];
    const { simulator } = testSimulator([listener(log, (host) => host.send(2, { kind: 'ping' })), listener(log)]);
    simulator.schedule(5, () => void simulator.links.cut([1], [2]));
    simulator.run();
    expect(log).toEqual(['10 2<1 ping']);
  });

  it('find nobody on a node that is down, and reach the next incarnation', () => {
    const log: Log = [];
    const sender = listener(log, (host) => {
      host.send(2, { kind: 'early' });
      host.setTimer('later', 30, () => host.send(2, { kind: 'late' }));
    });
    const { simulator, notes } = testSimulator([sender, listener(log)]);
    simulator.schedule(5, () => simulator.nodeControl.crash(2));
    simulator.schedule(35, () => simulator.nodeControl.restart(2));
    simulator.run();
    expect(log).toEqual(['40 2<1 late']);
    expect(notes.lines).toEqual(['booted 1 1', 'booted 2 1', 'crashed 2 false', 'booted 2 2']);
  });
});

describe('timers', () => {
  const ticks = (act: (host: Host<AnyPacket>, tick: (name: string) => () => void) => void) => {
    const log: Log = [];
    const boot: Boot = (host) => {
      act(host, (name) => () => void log.push(`${host.monotonicUs()} ${name}`));
      return { receive: () => undefined };
    };
    const { simulator } = testSimulator([boot]);
    simulator.run();
    return log;
  };

  it('fire once, in order of their deadlines, equal ones in order of arming', () => {
    const log = ticks((host, tick) => {
      host.setTimer('b', 20, tick('b'));
      host.setTimer('a', 10, tick('a'));
      host.setTimer('c', 20, tick('c'));
    });
    expect(log).toEqual(['10 a', '20 b', '20 c']);
  });

  it('move when re-armed, later and earlier, and again after that', () => {
    const log = ticks((host, tick) => {
      host.setTimer('later', 10, tick('later, old'));
      host.setTimer('later', 50, tick('later'));
      host.setTimer('earlier', 90, tick('earlier, old'));
      host.setTimer('earlier', 5, () => {
        tick('earlier')();
        host.setTimer('earlier', 85, tick('earlier again'));
      });
    });
    expect(log).toEqual(['5 earlier', '50 later', '90 earlier again']);
  });

  it('do not fire when cleared, and can be set again', () => {
    const log = ticks((host, tick) => {
      host.setTimer('a', 10, tick('a, old'));
      host.clearTimer('a');
      host.clearTimer('never armed');
      host.setTimer('b', 10, tick('b, old'));
      host.clearTimer('b');
      host.setTimer('b', 30, tick('b'));
    });
    expect(log).toEqual(['30 b']);
  });

  it('may be cleared by what they fire, and leave the timers armed after that alone', () => {
    const log = ticks((host, tick) => {
      host.setTimer('a', 10, () => {
        host.clearTimer('a');
        host.setTimer('b', 10, tick('b'));
        host.setTimer('c', 20, tick('c'));
      });
    });
    expect(log).toEqual(['20 b', '30 c']);
  });

  it('die with their process', () => {
    const log: Log = [];
    const boot: Boot = (host) => {
      host.setTimer('a', 100, () => void log.push(`fires at ${host.monotonicUs()}`));
      return { receive: () => undefined };
    };
    const { simulator } = testSimulator([boot]);
    simulator.schedule(50, () => simulator.nodeControl.crash(1));
    simulator.schedule(60, () => simulator.nodeControl.restart(1));
    simulator.run();
    expect(log).toEqual(['fires at 160']);
  });

  it('follow the drift of their node’s own clock', () => {
    const fired: number[] = [];
    const boot: Boot = (host) => {
      host.setTimer('a', 1_000_000, () => void fired.push(host.monotonicUs(), simulator.nowUs));
      return { receive: () => undefined };
    };
    const at = overrideOf('clock n1 drift', 100_000);
    const decisions = new Decisions({ seed: undefined, overrides: [at] }, { nameOf: () => 'n1' });
    const { simulator } = testSimulator([boot], { decisions, clocks: { skewUs: 0, driftPpm: 200_000 } });
    simulator.run();
    expect(fired[1]).toBe(909_090);
    expect(fired[0]).toBeGreaterThanOrEqual(999_998);
  });
});

describe('pauses', () => {
  it('queue packets and timers, and let them go in order', () => {
    const log: Log = [];
    const sender = listener(log, (host) => {
      for (const delay of [20, 30]) host.setTimer(`at ${delay}`, delay, () => host.send(2, { kind: `p${delay}` }));
    });
    const sleeper = listener(log, (host) => host.setTimer('t', 35, () => void log.push(`${host.monotonicUs()} timer`)));
    const { simulator } = testSimulator([sender, sleeper]);
    simulator.schedule(15, () => simulator.nodeControl.pause(2));
    simulator.schedule(100, () => simulator.nodeControl.resume(2));
    simulator.run();
    expect(log).toEqual(['100 2<1 p20', '100 timer', '100 2<1 p30']);
  });

  it('do not stop the disk: the effect is on time, the answer late', () => {
    const log: Log = [];
    const boot: Boot = (host) => {
      host.disk.write('f', 0, Uint8Array.of(7), () => void log.push(`written, heard at ${host.monotonicUs()}`));
      return { receive: () => undefined };
    };
    const { simulator } = testSimulator([boot]);
    simulator.schedule(1, () => simulator.nodeControl.pause(1));
    simulator.schedule(500, () => simulator.nodeControl.resume(1));
    simulator.run();
    expect(log).toEqual(['written, heard at 500']);
  });

  it.each([
    ['resume', [500]],
    ['crash', []],
  ] as const)('delay the event of a write, which faults may wait for: after a %s it is at %j', (end, expected) => {
    const timesUs: number[] = [];
    const boot: Boot = (host) => {
      host.disk.write('f', 0, Uint8Array.of(7), () => undefined);
      return { receive: () => undefined };
    };
    const { simulator } = testSimulator([boot], {
      tracer: { record: ({ what, atUs }) => void (what === 'disk' && timesUs.push(atUs)) },
    });
    simulator.schedule(1, () => simulator.nodeControl.pause(1));
    simulator.schedule(500, () => simulator.nodeControl[end](1));
    simulator.run();
    expect(timesUs).toEqual(expected);
  });
});

describe('disks', () => {
  it('keep what was written over a crash, and lose it with the power unless it was synced', () => {
    const seen: string[] = [];
    const boot: Boot = (host) => {
      host.disk.list((_error, files) => {
        seen.push(files.join() || 'empty');
        if (files.length > 0) return;
        host.disk.write('f', 0, Uint8Array.of(7), () => undefined);
      });
      return { receive: () => undefined };
    };
    const lost = { seed: undefined, overrides: [overrideOf('write n1 f #1 name kept', 0)] } as const;
    const { simulator } = testSimulator([boot], { schedule: lost });
    simulator.schedule(1_000, () => simulator.nodeControl.crash(1));
    simulator.schedule(2_000, () => simulator.nodeControl.restart(1));
    simulator.schedule(3_000, () => simulator.nodeControl.powerLoss([1]));
    simulator.schedule(4_000, () => simulator.nodeControl.restart(1));
    simulator.run();
    expect(seen).toEqual(['empty', 'f', 'empty']);
  });
});

describe('contractViolations', () => {
  const violationsOf = (boot: Boot) => {
    const { simulator, notes } = testSimulator([boot, () => ({ receive: () => undefined })]);
    simulator.schedule(100, () => void simulator.perform(1, { kind: 'connect' }));
    simulator.run();
    return notes.contractViolations.map(({ check, description }) => `${check}: ${description}`);
  };
  const onPerform = (act: (host: Host<AnyPacket>) => unknown): Boot => {
    return (host) => ({ receive: () => undefined, perform: () => act(host) as undefined });
  };

  it('of a handler that throws', () => {
    const boot = onPerform(() => {
      throw new Error('no such luck');
    });
    expect(violationsOf(boot)).toEqual([expect.stringMatching(/^threw: n1 throws .*no such luck/)]);
  });

  it('of a handler that throws what has no stack, at no place', () => {
    const thrown: readonly unknown[] = [undefined, null, 'no luck'];
    const boots = thrown.map((value) =>
      onPerform(() => {
        throw value;
      }),
    );
    const { simulator, notes } = testSimulator(boots);
    for (const id of [1, 2, 3]) simulator.schedule(100 * id, () => void simulator.perform(id, { kind: 'connect' }));
    simulator.run();
    expect(notes.contractViolations).toEqual([
      { check: 'threw', description: 'n1 throws undefined', error: 'undefined' },
      { check: 'threw', description: 'n2 throws null', error: 'null' },
      { check: 'threw', description: 'n3 throws "no luck"', error: '"no luck"' },
    ]);
  });

  it('of a timer without a function, where it is set and not where it fires', () => {
    const boot = onPerform((host) => host.setTimer('tick', 10, undefined as never));
    expect(violationsOf(boot)).toEqual(['threw: n1 throws TypeError: setTimer takes a callback, not undefined']);
  });

  it('of a timer without a name', () => {
    const boot = onPerform((host) => host.setTimer(undefined as never, 10, () => undefined));
    expect(violationsOf(boot)).toEqual(['threw: n1 throws TypeError: setTimer takes a name, not undefined']);
  });

  it('of one that sends to nobody, even when it swallows the refusal', () => {
    const boot = onPerform((host) => {
      try {
        host.send(7, { kind: 'ping' });
      } catch {}
    });
    expect(violationsOf(boot)).toEqual(['misused: n1 sends to node 7; there are nodes 1 to 2']);
  });

  it('of one that sends what is no plain data', () => {
    const boot = onPerform((host) => host.send(2, { kind: 'ping', when: new Map() } as AnyPacket));
    expect(violationsOf(boot)).toEqual([expect.stringMatching(/^impure: n1 .*ping\.when: Map/)]);
  });

  it('of a boot that returns no process', () => {
    expect(violationsOf(() => undefined as never)).toEqual([
      'misused: n1 boots without a process: the object that boot returns has no receive method',
    ]);
  });

  it('of a host that is used by another process', () => {
    let first: Host<AnyPacket> | undefined;
    const lender: Boot = (host) => {
      first ??= host;
      return { receive: () => undefined };
    };
    const { simulator, notes } = testSimulator([lender, onPerform(() => first?.send(1, { kind: 'ping' }))]);
    simulator.schedule(100, () => void simulator.perform(2, { kind: 'connect' }));
    simulator.run();
    expect(notes.contractViolations).toEqual([
      expect.objectContaining({ check: 'misused', description: 'n2 calls host.send outside its own handlers' }),
    ]);
  });

  it('of a handler that never returns: it is ended, and the node and packet are named', () => {
    const spinner: Boot = () => ({
      receive: () => {
        for (;;);
      },
    });
    const sender: Boot = (host) => {
      host.send(2, { kind: 'ping' });
      return { receive: () => undefined };
    };
    const limits = { events: 1000, virtualUs: 1_000_000, handlerMs: 50 };
    const { end, notes } = retryOnSpuriousTimeout(() => {
      const { simulator, notes } = testSimulator([sender, spinner], { limits });
      return { end: simulator.run(), notes };
    });
    expect(end).toBe('violation');
    expect(notes.contractViolations).toEqual([
      {
        check: 'limit-exceeded',
        description: 'n2 does not return from handling packet ping; it was ended after 50 ms',
      },
    ]);
  });

  it('of a receiver that changes the bytes of a packet, sooner or later', () => {
    const spoiler: Boot = (host) => ({
      receive: (from, packet) => {
        const { bytes } = packet as unknown as { bytes: Uint8Array };
        bytes[0] = ((bytes[0] ?? 0) + 1) & 255;
        host.send(from, packet);
      },
    });
    const starter: Boot = (host) => {
      host.send(2, { kind: 'ball', bytes: Uint8Array.of(1) } as AnyPacket);
      return { receive: (from, packet) => host.send(from, packet) };
    };
    const limits = { events: 1000, virtualUs: 1_000_000_000 };
    const { simulator, notes } = testSimulator([starter, spoiler], { limits });
    simulator.run();
    expect(notes.contractViolations[0]?.check).toBe('impure');
  });
});

describe('bounds', () => {
  const bouncer: Boot = (host) => {
    if (host.id === 1) host.send(2, { kind: 'ball' });
    return { receive: (from, packet) => host.send(from, packet) };
  };

  it('end a run by events', () => {
    const { simulator } = testSimulator([bouncer, bouncer], {
      limits: { events: 50, virtualUs: 1e9 },
    });
    expect(simulator.run()).toBe('events');
    expect(simulator.events).toBe(50);
  });

  it('end a run by virtual time', () => {
    const { simulator } = testSimulator([bouncer, bouncer], {
      limits: { events: 1e6, virtualUs: 500 },
    });
    expect(simulator.run()).toBe('virtual-time');
  });
});

describe('digests', () => {
  const digestOf = (seed: string) => {
    const bouncer: Boot = (host) => {
      if (host.id === 1) for (let i = 0; i < 20; i++) host.send(2, { kind: 'ball' });
      return { receive: (from, packet) => host.send(from, packet) };
    };
    const options = { schedule: scheduleOfSeed(seed), link: { latency: latencyDistribution('wan'), lossPpm: 1000 } };
    const limits = { events: 5_000, virtualUs: 1e12 };
    const { simulator } = testSimulator([bouncer, bouncer], { ...options, limits });
    simulator.run();
    return simulator.digest.hex();
  };

  it('are the same for the same schedule, others for others', () => {
    expect(digestOf('1')).toBe(digestOf('1'));
    expect(digestOf('1')).not.toBe(digestOf('2'));
  });
});
