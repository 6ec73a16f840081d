import { expect, it } from 'vitest';
import { caseOf } from '../../../../../src/scenario/index.ts';
import { failureOf } from '../../../../../src/search/failures/failure.ts';
import { CandidateRunner } from '../../../../../src/search/failures/shrink/candidate-runner.ts';
import { Deadline } from '../../../../../src/search/load/deadline.ts';
import { prepare } from '../../../../../src/search/load/prepare.ts';
import { overrideOf } from '../../../../support/decisions.ts';
import { failing, forgets } from '../../../../support/failures.ts';
import { relay } from '../../../../support/fixtures/protocols/relay.ts';

it('aborts a candidate in progress, and keeps no verdict of it', () => {
  const { prepared, failure } = failing(forgets, '1');
  const deadline = new Deadline();
  const runner = new CandidateRunner(prepared, failure, { deadline, onRunProgress: () => deadline.interrupt() });
  const other = { case: caseOf(prepared.scenario, '2') };
  expect(runner.reproduce(other)).toBeUndefined();
  expect([runner.runs, runner.verdict(other)]).toEqual([0, undefined]);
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
  const busy = { case: caseOf(prepared.scenario, '1') };
  const throwing = { ...busy.case, pins: [overrideOf('random s1/1 throws #1', 0)] };
  const runner = new CandidateRunner(prepared, failureOf(prepared, throwing)!, { runs: 10 });
  expect(runner.reproduce({ case: throwing })).toBeDefined();
  expect(runner.reproduce(busy)).toBeUndefined();
  expect(runner.verdict(busy)).toBe('runs too long');
});

it('rejects a candidate that has lost its last fault, and says that it still fails', () => {
  const { prepared, failure } = failing('newsfeed', '1');
  const runner = new CandidateRunner(prepared, failure, {});
  const { case: recorded } = runner.reproduce({ case: failure.case })!;
  const pins = recorded.pins.filter(({ decision }) => 'what' in decision && decision.what === 'latency');
  const faultFree = { case: { ...recorded, pins, faults: [] } };
  expect(runner.reproduce(faultFree)).toBeUndefined();
  expect(runner.verdict(faultFree)).toBe('still fails, as out of order without a fault');
});

it('rejects a candidate that fails with another key, and names that finding', () => {
  const protocol = relay('two-bugs', (host, packet) => {
    if (host.random('throws') === 0) throw new Error('broken');
    if (packet.kind !== 'say' || host.random('repeats') !== 0) return;
    for (const position of [1, 2]) host.observe.applied(packet.room, position, packet.message);
  });
  const text = '{ protocol: two-bugs, topology: { clients: 2, rooms: 1 }, workload: { broadcasts: 2 } }';
  const prepared = prepare(
    { file: 'x.yaml', text },
    { protocolSpecifier: 'two-bugs', protocol, contractViolations: [], fingerprint: '' },
  );
  if ('errors' in prepared) throw new Error(prepared.errors[0]?.message);
  const throwing = { ...caseOf(prepared.scenario, '1'), pins: [overrideOf('random s1/1 throws #1', 0)] };
  const runner = new CandidateRunner(prepared, failureOf(prepared, throwing)!, {});
  const other = { case: { ...throwing, pins: [overrideOf('random s1/1 repeats #1', 0)] } };
  expect(runner.reproduce(other)).toBeUndefined();
  expect(runner.verdict(other)).toBe('a message is duplicated');
});
