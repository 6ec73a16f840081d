import { describe, expect, it } from 'vitest';
import type { AnyPacket, Host, Process } from '../../../../src/contract/index.ts';
import { latencyDistribution, type TraceEntry } from '../../../../src/simulator/index.ts';
import type { Schedule } from '../../../../src/simulator/random/index.ts';
import { scheduleOfSeed } from '../../../support/run-options.ts';
import { testSimulator } from '../../../support/test-simulator.ts';

const ms = 1_000;
const latency = latencyDistribution({ minUs: 10, p50Us: 10, p90Us: 10, p99Us: 10, maxUs: 10 });
const faultless = {
  failReadPpm: 0,
  failWritePpm: 0,
  failSyncPpm: 0,
  liePpm: 0,
  tearPpm: 0,
};

/** Writes a byte each millisecond, and says what the disk answers. */
function scribe(answers: string[], failure?: string): (host: Host<AnyPacket>) => Process<AnyPacket> {
  return (host) => {
    let size = 0;
    const write = (): void => {
      const place = size++;
      host.disk.write('log', place, Uint8Array.of(1), (error) => {
        answers.push(`${host.id} ${place} ${error?.code ?? 'done'}`);
      });
      host.setTimer('write', ms, write);
    };
    host.setTimer('write', ms, write);
    return { receive: () => {}, failure: () => failure };
  };
}

/** At a power loss everything is kept: chance is plain. */
function worldOf(
  answers: string[],
  faults = faultless,
  schedule: Schedule = { seed: undefined, overrides: [] },
  failure?: string,
) {
  const entries: TraceEntry[] = [];
  const tracer = { record: (entry: TraceEntry) => void entries.push(entry) };
  const disk = { latency, sectorBytes: 16, faults };
  const made = testSimulator([scribe(answers, failure)], {
    schedule,
    tracer,
    disk,
    limits: { events: 500, virtualUs: 1e9 },
  });
  const told = () => entries.filter(({ what }) => what === 'disk-fault').map(({ name, detail }) => [name, detail]);
  return { ...made, told };
}

function at(world: ReturnType<typeof worldOf>, timeMs: number, act: () => void): void {
  world.simulator.schedule(timeMs * ms, act);
}

describe('disks', () => {
  it('stall and resume, as events and for the observer', () => {
    const answers: string[] = [];
    const world = worldOf(answers);
    const { disks } = world.simulator;
    at(world, 1.5, () => disks.stall(1));
    at(world, 1.6, () => disks.stall(1));
    at(world, 3.5, () => answers.push('over'));
    at(world, 3.5, () => disks.resume(1));
    at(world, 3.6, () => disks.resume(1));
    at(world, 4.5, () => world.simulator.stop());
    world.simulator.run();
    expect(answers).toEqual(['1 0 done', 'over', '1 1 done', '1 2 done', '1 3 done']);
    expect(world.told()).toEqual([
      ['stall', undefined],
      ['stall-end', undefined],
    ]);
    expect(world.notes.lines.filter((line) => /degraded|recovered/.test(line))).toEqual([
      'degraded 1 disk-stall',
      'recovered 1 disk-stall',
    ]);
  });

  it('are full until the fault ends, and the node is degraded just as long', () => {
    const answers: string[] = [];
    const world = worldOf(answers);
    const { disks, nodeControl } = world.simulator;
    at(world, 1.5, () => disks.setFull(1));
    at(world, 3.5, () => disks.clearFull(1));
    at(world, 4.5, () => nodeControl.crash(1));
    at(world, 4.6, () => world.simulator.stop());
    world.simulator.run();
    expect(answers).toEqual(['1 0 done', '1 1 full', '1 2 full', '1 3 done']);
    const facts = world.notes.lines.filter((line) => !line.startsWith('booted'));
    const error = ['degraded 1 disk-error', 'recovered 1 disk-error'];
    expect(facts).toEqual(['degraded 1 disk-full', ...error, ...error, 'recovered 1 disk-full', 'crashed 1 false']);
  });

  it('rot, and the observer learns of it', () => {
    const world = worldOf([]);
    const { disks, nodeControl } = world.simulator;
    at(world, 1.5, () => nodeControl.powerLoss([1]));
    at(world, 1.5, () => {
      const [file = ''] = disks.files(1);
      disks.rot(1, { file, excludesLastBatch: false }, 0, 3);
      world.simulator.stop();
    });
    world.simulator.run();
    expect(world.told()).toEqual([['rot', 'log']]);
  });

  it('restart at heal only processes that report a failure', () => {
    const answers: string[] = [];
    const faults = { ...faultless, failWritePpm: 1_000_000 };
    const working = worldOf(answers, faults, scheduleOfSeed('1'));
    at(working, 2.5, () => working.simulator.heal());
    at(working, 4.5, () => working.simulator.stop());
    working.simulator.run();
    expect(working.notes.lines.filter((line) => /boot|crash/.test(line))).toEqual(['booted 1 1']);

    const failing = worldOf(answers, faults, scheduleOfSeed('1'), 'stopped');
    at(failing, 2.5, () => failing.simulator.heal());
    at(failing, 4.5, () => failing.simulator.stop());
    failing.simulator.run();
    expect(failing.notes.lines.filter((line) => /boot|crash|degraded|recovered/.test(line))).toEqual([
      'booted 1 1',
      'degraded 1 disk-error',
      'crashed 1 false',
      'recovered 1 disk-error',
      'booted 1 2',
    ]);
    expect(failing.simulator.counters.of('crash')).toBe(0);
  });

  it('restart a process that was paused, and reports its failure only after the heal', () => {
    const world = worldOf([], { ...faultless, failWritePpm: 1_000_000 }, scheduleOfSeed('1'), 'stopped');
    world.simulator.schedule(ms + 5, () => world.simulator.nodeControl.pause(1));
    at(world, 2.5, () => world.simulator.heal());
    at(world, 4.5, () => world.simulator.stop());
    world.simulator.run();
    expect(world.notes.lines.at(-1)).toBe('booted 1 2');
  });
});
