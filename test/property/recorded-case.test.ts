/** A recorded case has no seed, and lists each action and each decision. It repeats its run exactly, also from a file. */
import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../src/api/inputs.ts';
import type { RunOptions } from '../../src/run/index.ts';
import { overridesOf } from '../../src/scenario/actions.ts';
import { caseSchema, printCase } from '../../src/scenario/case-data.ts';
import type { Case } from '../../src/scenario/index.ts';
import { idOf } from '../../src/simulator/random/index.ts';
import { overrideOf } from '../support/decisions.ts';
import { prepareText } from '../support/failures.ts';
import { run } from '../support/run.ts';
import { optionsOf as optionsOfScenario, recordedCase, statedOptions } from '../support/run-options.ts';
import { portableFiles, shipped, shippedFile } from '../support/shipped.ts';
import { isThorough } from '../support/thorough.ts';

/**
 * Recorded cases do not depend on the protocol. So programs do not run, and of `raft-chat` only `everything`, which has
 * every fault.
 */
const names = [...portableFiles.keys()].filter((name) => {
  const { protocol, large } = shipped(name);
  return (
    large !== true && protocol !== 'programs' && (protocol !== 'raft-chat' || (isThorough && name === 'everything'))
  );
});

/** A scenario says the same in fewer words. */
const mostBroadcasts = isThorough ? 50 : 20;

function optionsOf(name: string, seed: string, set: readonly string[] = []): RunOptions {
  const scenario = shipped(name, set, seed);
  const { code } = prepareScenario(shippedFile(name), {});
  return optionsOfScenario(code, scenario, seed, scenario.mutant);
}

describe('a recorded case', () => {
  it.each(names)('makes the same run: %s', (name) => {
    const { broadcasts } = shipped(name).workload;
    const options = optionsOf(name, '7', broadcasts > mostBroadcasts ? [`workload.broadcasts=${mostBroadcasts}`] : []);
    const recorded = caseSchema.parse(JSON.parse(JSON.stringify(printCase(recordedCase(options)))));
    expect(recorded.seed).toBeUndefined();
    const [seededRun, told] = [run(options), run({ ...options, case: recorded })];
    expect(told.digest).toBe(seededRun.digest);
    expect(told.findings).toEqual(seededRun.findings);
    expect(told.faults).toEqual(seededRun.faults);
  });

  /** A few words, and a fault plan of which acts and what undoes them fall together. */
  function planned(faults: string): RunOptions {
    const text = `{ name: together, summary: s, protocol: raft-chat, topology: { replicas: 3, clients: 4, rooms: 2 },
      workload: { broadcasts: 30, every: 2ms..8ms }, faults: [${faults}] }`;
    return statedOptions(prepareText({ file: 'together.yaml', text }).prepared, '5');
  }

  it.each([
    ['an act as another is undone', '{ every: 50ms, clog: { isolate: replica }, for: 50ms }'],
    [
      'two acts as others are undone',
      '{ every: 50ms, clog: { from: replicas, to: client }, for: 100ms }, { every: 50ms, clock-freeze: node, for: 100ms }',
    ],
    [
      'an act as something is asked for',
      '{ every: 25ms, pause: replica, for: 25ms }, { every: 25ms, crash: client, restart: 25ms }',
    ],
    [
      'two acts that wait for one event',
      '{ after: { received: appendEntries }, nth: 2, power-loss: leader, restart: 1ms..30ms }, { after: { received: appendEntries }, times: 3, clog: { isolate: leader }, for: 20ms..200ms }',
    ],
  ])('makes the same run: %s', (_, faults) => {
    const options = planned(faults);
    const [first, told] = [run(options), run({ ...options, case: recordedCase(options) })];
    expect(told.digest).toBe(first.digest);
  });

  it('requires its faults, except those of random rules', () => {
    const options = planned('{ at: 50ms, crash: client }, { every: 50ms, pause: replica }');
    const early = { ...recordedCase(options), healAtUs: 20_000 };
    expect(run({ ...options, case: early }).unmet).toMatchObject([{ kind: 'fault-rule', name: 'crash-client' }]);
  });

  it('lists a default value that is an exception to its pattern', () => {
    const options = optionsOf('flaky-network', '7', ['topology.gateways=1', 'workload.broadcasts=20']);
    const pins = [overrideOf('send c1>gw1 hello * loss', 1), overrideOf('send c1>gw1 hello #1 loss', 0)];
    const pinned = { ...options, case: { ...recordedCase(options), pins } };
    const all = run({ ...options, case: { ...pinned.case, pins: pins.slice(0, 1) } });
    const { digest } = run(pinned);
    expect(digest).not.toBe(all.digest);
    expect(run({ ...options, case: recordedCase(pinned) }).digest).toBe(digest);
  });

  it('is equal if it is recorded again', () => {
    const options = optionsOf('power-loss-after-sync', '3');
    const recorded = recordedCase(options);
    const byId = ({ pins, faults, ...rest }: Case) => ({
      ...rest,
      faults: faults.map((action) => ({ ...action, timing: { ...action.timing, choices: undefined } })),
      pins: new Map([...pins, ...faults.flatMap(overridesOf)].map(({ decision, value }) => [idOf(decision), value])),
    });
    expect(byId(recordedCase({ ...options, case: recorded }))).toEqual(byId(recorded));
  });

  it('ends the chaos at its time, and drops later operations', () => {
    const options = optionsOf('partition', '1');
    const recorded = recordedCase(options);
    const healAtUs = Math.floor((recorded.healAtUs ?? 0) / 2);
    const whole = run({ ...options, case: recorded });
    const half = run({ ...options, case: { ...recorded, healAtUs } });
    expect(half.broadcasts).toBeLessThan(whole.broadcasts);
    expect(half.broadcasts).toBe(
      recorded.operations.filter(({ atUs, operation }) => atUs <= healAtUs && operation.kind === 'broadcast').length,
    );
  });

  it('performs operations in order of time, whatever their order in the case', () => {
    const options = optionsOf('partition', '1');
    const { operations, ...recorded } = recordedCase(options);
    const digestOf = (inOrder: typeof operations) =>
      run({ ...options, case: { ...recorded, operations: inOrder } }).digest;
    expect(digestOf([...operations].reverse())).toBe(digestOf(operations));
  });

  it.each<[string, Partial<Case>]>([
    [
      'there is no node "c99"',
      { operations: [{ isRecorded: true, atUs: 5, node: 'c99', operation: { kind: 'connect' } }] },
    ],
    ['has no setting "gone"', { settings: { gone: 1 } }],
    ['has no tier "gone"', { topology: { tiers: { gone: 1 } } }],
    ['is not among the 2 clients', { topology: { clients: 2, members: ['c3'] } }],
  ])('cannot run if the system does not fit: %s', (message, changed) => {
    const options = optionsOf('partition', '1');
    expect(() => run({ ...options, case: { ...options.case, ...changed } })).toThrow(message);
  });
});
