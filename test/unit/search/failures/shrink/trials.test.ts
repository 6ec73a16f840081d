import { expect, it } from 'vitest';
import { failureOf } from '../../../../../src/search/failures/failure.ts';
import { Trials } from '../../../../../src/search/failures/shrink/trials.ts';
import { Deadline } from '../../../../../src/search/load/deadline.ts';
import { prepare } from '../../../../../src/search/load/prepare.ts';
import { scheduleOfSeed } from '../../../../../src/simulator/random/index.ts';
import { relay } from '../../../../fixtures/protocols/relay.ts';
import { overrideOf } from '../../../../support/decisions.ts';
import { failing, forgets } from '../../../../support/failures.ts';

it('aborts a trial in progress, and keeps no verdict of it', () => {
  const { prepared, failure } = failing(forgets, '1');
  const deadline = new Deadline();
  const trials = new Trials(failure, { deadline, onRunProgress: () => deadline.interrupt() });
  const other = { prepared, schedule: scheduleOfSeed('2') };
  expect(trials.reproduce(other)).toBeUndefined();
  expect([trials.runs, trials.verdict(other)]).toEqual([0, undefined]);
});

it('says that a candidate runs too long if the event limit of the shrinker ends it', () => {
  const protocol = relay('busy', (host) => {
    if (host.random('throws') === 0) throw new Error('broken');
    const tick = () => host.setTimer('tick', 50, tick);
    tick();
  });
  const text = '{ protocol: busy, topology: { clients: 2, rooms: 1 }, workload: { broadcasts: 2, every: 10s } }';
  const prepared = prepare(
    { file: 'x.yaml', text },
    { protocolSpecifier: 'busy', protocol, contractViolations: [], fingerprint: '' },
  );
  if ('errors' in prepared) throw new Error(prepared.errors[0]?.message);
  const busy = { prepared, schedule: scheduleOfSeed('1') };
  const schedule = { ...busy.schedule, overrides: [overrideOf('random s1/1 throws #1', 0)] };
  const trials = new Trials(failureOf(prepared, schedule, 'tutti 0')!, { runs: 10 });
  expect(trials.reproduce({ prepared, schedule })).toBeDefined();
  expect(trials.reproduce(busy)).toBeUndefined();
  expect(trials.verdict(busy)).toBe('runs too long');
});

it('rejects a candidate that has lost its last fault, and says that it still fails', () => {
  const { prepared, failure } = failing('newsfeed', '1');
  const trials = new Trials(failure, {});
  const { schedule } = trials.reproduce({ prepared, schedule: failure.schedule })!;
  const overrides = schedule.overrides.filter(({ decision }) => 'what' in decision && decision.what === 'latency');
  const faultFree = { prepared, schedule: { ...schedule, overrides, faults: [] } };
  expect(trials.reproduce(faultFree)).toBeUndefined();
  expect(trials.verdict(faultFree)).toBe('still fails, as out of order without a fault');
});
