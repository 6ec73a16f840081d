/** What a failure does not need is found although chance is never the same twice. */
import { describe, expect, it } from 'vitest';
import { failureOf } from '../../../../src/failures/failure.ts';
import { elementsOf } from '../../../../src/failures/shrink/elements.ts';
import { ResampledTrials, shrinkWithNewSeeds } from '../../../../src/failures/shrink/new-seeds.ts';
import { type FailingCandidate, Trials } from '../../../../src/failures/shrink/trials.ts';
import { prepare } from '../../../../src/scenario/loader/prepare.ts';
import { type Schedule, scheduleOfSeed } from '../../../../src/simulator/random/index.ts';
import { relay } from '../../../fixtures/protocols/relay.ts';
import { overrideOf } from '../../../support/decisions.ts';

/** A server that throws now and then, and how it did once: as that seed has it, or by what was decided. */
function whimsical(share: number, schedule: Schedule, faults = '[]'): { start: FailingCandidate; trials: Trials } {
  const protocol = relay('whimsical', (host, packet) => {
    if (packet.kind === 'say' && host.random('whim') < share) throw new Error('a whim');
  });
  const text = `{ name: x, summary: s, protocol: whimsical, topology: { clients: 4, rooms: 1 },
    workload: { broadcasts: 60, every: 5ms..15ms }, faults: ${faults} }`;
  const prepared = prepare(
    { file: 'x.yaml', text },
    { protocolSpecifier: 'whimsical', protocol, contractViolations: [], fingerprint: '' },
  );
  if ('errors' in prepared) throw new Error(prepared.errors[0]?.message);
  const failure = failureOf(prepared, schedule, 'tutti 0');
  if (failure === undefined) throw new Error('it does not throw');
  const trials = new Trials(failure, { runs: 1_000 });
  const start = trials.reproduce({ prepared, schedule }, Number.POSITIVE_INFINITY);
  if (start === undefined) throw new Error('it does not throw twice');
  return { start, trials };
}

const often = () => whimsical(0.03, scheduleOfSeed('8'));
const once = () => whimsical(1e-9, { ...scheduleOfSeed('1'), overrides: [overrideOf('random s1/1 whim #9', 0)] });
const asked = ({ schedule }: FailingCandidate) =>
  elementsOf(schedule).filter(({ kind }) => kind === 'operation').length;

describe('a failure that other seeds reproduce', () => {
  it('keeps only the operations that it needs', () => {
    const { start, trials } = often();
    expect(asked(start)).toBeGreaterThan(10);
    const loose = shrinkWithNewSeeds(start, trials, () => undefined);
    expect(loose && asked(loose)).toBeLessThanOrEqual(6);
  });

  it('keeps only the messages of a burst that it needs', () => {
    const { start, trials } = whimsical(0.1, scheduleOfSeed('8'), '[{ at: 0s, burst: c1, messages: 100, for: 1ms }]');
    expect(asked(start)).toBeGreaterThanOrEqual(100);
    const loose = shrinkWithNewSeeds(start, trials, () => undefined);
    expect(loose && asked(loose)).toBeLessThanOrEqual(6);
  });

  it('is tried first with the last seed that reproduced it', () => {
    const { start, trials } = often();
    const redrawn = new ResampledTrials(trials, 8);
    const first = redrawn.reproduce(start, Number.POSITIVE_INFINITY);
    const { runs } = trials;
    // The same candidate, as it fails now: one run, and nothing before it.
    expect(first && redrawn.reproduce({ ...first, schedule: start.schedule }, 10_000)?.result.digest).toBe(
      first?.result.digest,
    );
    expect(trials.runs).toBe(runs + 1);
  });
});

describe('a failure that no other seed reproduces', () => {
  it('is not changed', () => {
    const { start, trials } = once();
    expect(shrinkWithNewSeeds(start, trials, () => undefined)).toBeUndefined();
  });

  it('is given up after a hundred runs', () => {
    const { start, trials } = once();
    const redrawn = new ResampledTrials(trials, 100);
    expect(redrawn.reproduce(start, 10_000)).toBeUndefined();
    expect(redrawn.isOver).toBe(true);
  });
});
