import { describe, expect, it } from 'vitest';
import type { NodeId } from '../../../../../src/contract/index.ts';
import { Nemesis } from '../../../../../src/run/nemesis/nemesis.ts';
import type { RotExemption } from '../../../../../src/scenario/faults/kinds/disk.ts';
import { withIds } from '../../../../../src/scenario/index.ts';
import type { FaultAction, Target } from '../../../../../src/scenario/types.ts';
import { byHand, FakeSimulator } from '../fake-simulator.ts';

type DiskAction = Extract<FaultAction, { target: Target }>;

const s2: Target = { kind: 'named', names: ['s2'] };
const s3: Target = { kind: 'named', names: ['s3'] };
const replicas: Target = { kind: 'all', role: 'replica' };
const exactly = (us: number) => ({ min: us, max: us });

/**
 * A world of three replicas, two of them with files, and a client; the act is planned for 500 µs, and what is decided
 * otherwise is plain.
 */
function inject(
  act: DiskAction,
  decided: readonly (readonly [string, number])[] = [],
  allowed: readonly NodeId[] = [],
) {
  const label = `fault ${act.verb}-${act.target.kind === 'named' ? act.target.names[0] : 'replicas'} #1`;
  const simulator = new FakeSimulator(
    's1 s2 s3 c1',
    byHand([
      [`${label} happens`, 1],
      ...decided.map(([decisionKind, value]) => [`${label} ${decisionKind}`, value] as const),
    ]),
  );
  const files = new Map([
    ['log', 40],
    ['vote', 4],
  ]);
  for (const id of [1, 2]) simulator.files.set(id, files);
  const rule = { timing: { kind: 'at', atUs: 500 }, atLeast: undefined, ...act } as const;
  const made = new Nemesis({
    simulator,
    actions: { faults: withIds([rule]), tests: [] },
    leaderOf: () => undefined,
    badCopies: { allowsBadCopy: (id) => allowed.includes(id) },
    chaosEndUs: 90_000,
  });
  made.start();
  const log = simulator.runUntil(80_000);
  return { log, acts: made.faultCounts[0], world: simulator };
}

describe('disk faults', () => {
  it('stall a disk, or fill it, for a time', () => {
    expect(inject({ verb: 'disk-stall', target: s2, for: exactly(300) }).log).toEqual(['500 stall s2', '800 go on s2']);
    const full = inject({ verb: 'disk-full', target: s2, for: exactly(300) });
    expect(full.log).toEqual(['500 full s2', '800 room s2']);
    expect(full.world.counters.of('disk-full')).toBe(1);
  });

  it('do not hit nodes that use no disk', () => {
    const c1: Target = { kind: 'named', names: ['c1'] };
    expect(inject({ verb: 'disk-full', target: c1, for: exactly(300) }).acts).toBe(0);
    expect(inject({ verb: 'disk-full', target: s3, for: exactly(300) }).acts).toBe(1);
  });

  const rot = (exempt: RotExemption, target: Target = s2): DiskAction => ({ verb: 'rot', target, exempt });

  it('flip bits of a random byte of a random file', () => {
    const drawn = [
      ['s2 file', 2 ** 31],
      ['s2 place', 2 ** 31],
      ['s2 bits', 7],
    ] as const;
    expect(inject(rot('nothing'), drawn).log).toEqual(['500 rot vote 2 7 of s2']);
  });

  it('spare files without content older than the last sync', () => {
    expect(inject(rot('last-batch'), [['s2 file', 2 ** 31]]).log).toEqual(['500 rot log 0 1 of s2']);
  });

  it('spare copies that the model protects', () => {
    expect(inject(rot('budget')).acts).toBe(0);
    expect(inject(rot('budget'), [], [2]).log).toEqual(['500 rot log 0 1 of s2']);
    expect(inject(rot('budget', replicas), [], [1]).log).toEqual(['500 rot log 0 1 of s1']);
  });

  it('do not hit nodes without files', () => {
    const act = rot('nothing', s3);
    expect(inject({ ...act, target: s2 }).acts).toBe(1);
    const simulator = new FakeSimulator('s1 s2 s3', byHand([['fault rot-s3 #1 happens', 1]]));
    const rule = { timing: { kind: 'at', atUs: 5 }, atLeast: undefined, ...act } as const;
    const made = new Nemesis({
      simulator,
      actions: { faults: withIds([rule]), tests: [] },
      leaderOf: () => undefined,
      chaosEndUs: 90,
    });
    made.start();
    expect([simulator.runUntil(80), made.faultCounts]).toEqual([[], [0]]);
  });
});
