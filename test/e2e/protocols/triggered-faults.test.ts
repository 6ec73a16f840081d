/** The heal waits for a fault that an event has triggered, or that the last operation may still trigger. */

import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { type RunOptions, runCase, traceOf } from '../../../src/run/index.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import { recordedCase } from '../../support/run-options.ts';

const pause = { after: { received: 'data', to: 'c2' }, pause: 'it', for: '30s' } as const;

function optionsWith(changes: object): RunOptions {
  const scenario = {
    protocol: 'uniform-reliable',
    topology: { clients: 3, rooms: 1 },
    workload: { broadcasts: 3, every: '100ms' },
    faults: [pause],
    ...changes,
  } as const;
  const system = prepareScenario(scenario, {});
  return { system, case: caseOf(system.scenario, '1') };
}

function run(options: RunOptions) {
  const { result, details } = runCase({ ...options, keepsTrace: true });
  const timeOf = (kind: string) => traceOf(details).entries.find(({ what }) => what === kind)?.atUs ?? 0;
  return { ...result, healUs: timeOf('heal'), pausedUs: timeOf('heal') - timeOf('pause') };
}

it('lasts beyond the last operation, also in the recorded case', () => {
  const options = optionsWith({});
  const seeded = run(options);
  expect(seeded).toMatchObject({ verdict: 'passed', pausedUs: 30_000_000, bounds: { faultUs: 30_000_000 } });
  expect(run({ ...options, case: recordedCase(options) }).digest).toBe(seeded.digest);
});

it('begins no further fault while the heal waits', () => {
  const { faults, pausedUs } = run(optionsWith({ faults: [pause, { ...pause, pause: 'c3', wait: '10s' }] }));
  expect(faults.get('pause')).toBe(1);
  expect(pausedUs).toBe(30_000_000);
});

it('leaves the run inconclusive if a limit cuts it short', () => {
  const options = optionsWith({ limits: { virtual: '25s' } });
  expect(run(options)).toMatchObject({ verdict: 'inconclusive', limit: { key: 'virtual' } });
});

describe('a trigger', () => {
  const crash = { after: { observed: 'applied' }, crash: 'it', restart: '100ms' } as const;
  const withOneMessage = (...faults: readonly object[]) =>
    optionsWith({
      protocol: 'raft-chat',
      workload: { broadcasts: 0 },
      operations: [{ at: '2s', client: 'c1', broadcast: 'general' }],
      topology: { clients: 2, rooms: ['general'] },
      heal: { within: '3s' },
      faults,
    });

  it('hits the last message, also in the recorded case', () => {
    const options = withOneMessage(crash);
    const seeded = run(options);
    expect(seeded.verdict).toBe('passed');
    expect(seeded.faults.get('crash')).toBe(1);
    expect(run({ ...options, case: recordedCase(options) }).digest).toBe(seeded.digest);
  });

  it('ends once the last message has an outcome', () => {
    const { verdict, healUs } = run(withOneMessage({ ...crash, nth: 1_000 }));
    expect(verdict).toBe('inconclusive');
    expect(healUs).toBeLessThan(2_100_000);
  });

  it('ends after `heal.within` if no outcome comes', () => {
    const ofSender = { after: { observed: 'broadcast' }, crash: 'it', restart: 'never' };
    expect(run(withOneMessage(ofSender, { ...crash, nth: 1_000 })).healUs).toBe(5_000_000);
  });
});
