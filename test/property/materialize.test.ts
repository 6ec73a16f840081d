/**
 * A run is no more than what happened in it: told act by act, operation by operation and decision
 * by decision, without its seed and without its fault plan's timings, it is the same run.
 */
import { describe, expect, it } from 'vitest';
import type { Schedule } from '../../src/api/index.ts';
import { protocolSystem, type RunOptions, run } from '../../src/run/index.ts';
import { registry } from '../../src/search/load/built-in-protocols.ts';
import { idOf, scheduleOfSeed } from '../../src/simulator/random/index.ts';
import { faultOf, overrideOf } from '../support/decisions.ts';
import { prepareText } from '../support/failures.ts';
import { materialize } from '../support/schedules.ts';
import { portableFiles, shipped } from '../support/shipped.ts';
import { isThorough } from '../support/thorough.ts';

/**
 * Explicit schedules do not depend on the protocol. So programs do not run, and of `rooms` only `everything`, which has
 * every fault.
 */
const names = [...portableFiles.keys()].filter((name) => {
  const { protocol, large } = shipped(name);
  return large !== true && protocol !== 'programs' && (protocol !== 'rooms' || (isThorough && name === 'everything'));
});

/** A scenario says the same in fewer words. */
const mostBroadcasts = isThorough ? 50 : 20;

function optionsOf(name: string, seed: string, set: readonly string[] = []): RunOptions {
  const scenario = shipped(name, set, seed);
  const protocol = registry.get(scenario.protocol);
  if (protocol === undefined) throw new Error(`no protocol ${scenario.protocol}`);
  return { scenario, system: protocolSystem(protocol), mutant: scenario.mutant, schedule: scheduleOfSeed(seed) };
}

describe('a materialized schedule', () => {
  it.each(names)('makes the same run: %s', (name) => {
    const { broadcasts } = shipped(name).workload;
    const options = optionsOf(name, '7', broadcasts > mostBroadcasts ? [`workload.broadcasts=${mostBroadcasts}`] : []);
    const schedule = materialize(options);
    expect(schedule.base).toBe('defaults');
    const [seededRun, told] = [run(options), run({ ...options, schedule })];
    expect(told.digest).toBe(seededRun.digest);
    expect(told.findings).toEqual(seededRun.findings);
    expect(told.faults).toEqual(seededRun.faults);
  });

  /** A few words, and a fault plan of which acts and what undoes them fall together. */
  function planned(faults: string): RunOptions {
    const text = `{ name: together, summary: s, protocol: rooms, topology: { replicas: 3, clients: 4, rooms: 2 },
      workload: { broadcasts: 30, every: 2ms..8ms }, faults: [${faults}] }`;
    const { scenario, system } = prepareText({ file: 'together.yaml', text }).prepared;
    return { scenario, system, schedule: scheduleOfSeed('5') };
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
    const [first, told] = [run(options), run({ ...options, schedule: materialize(options) })];
    expect(told.digest).toBe(first.digest);
  });

  it('has the same unmet expectations, such as a rule that injected nothing', () => {
    const options = planned('{ every: 60m, crash: client }, { every: 50ms, pause: replica }');
    const [first, told] = [run(options), run({ ...options, schedule: materialize(options) })];
    expect(first).toMatchObject({ verdict: 'passed', unmet: [{ kind: 'fault-rule', name: 'crash-client' }] });
    expect(told).toMatchObject({ unmet: first.unmet, verdict: first.verdict, questions: first.questions });
  });

  it('lists a default value that is an exception to its pattern', () => {
    const options = optionsOf('flaky-network', '7', ['topology.gateways=1', 'workload.broadcasts=20']);
    const overrides = [overrideOf('send c1>gw1 hello * loss', 1), overrideOf('send c1>gw1 hello #1 loss', 0)];
    const schedule: Schedule = { ...materialize(options), overrides };
    const all = run({ ...options, schedule: { ...schedule, overrides: overrides.slice(0, 1) } });
    const [first, told] = [run({ ...options, schedule }), materialize({ ...options, schedule })];
    expect(first.digest).not.toBe(all.digest);
    expect(run({ ...options, schedule: told }).digest).toBe(first.digest);
  });

  it('is equal if it is materialized again', () => {
    const options = optionsOf('power-loss-after-sync', '3');
    const schedule = materialize(options);
    const byId = ({ overrides = [], ...rest }: Schedule) => ({
      ...rest,
      overrides: new Map(overrides.map(({ decision, value }) => [idOf(decision), value])),
    });
    expect(byId(materialize({ ...options, schedule }))).toEqual(byId(schedule));
  });

  it('ends the chaos at its time, and drops later operations', () => {
    const options = optionsOf('partition', '1');
    const schedule = materialize(options);
    const healAtUs = Math.floor((schedule.healAtUs ?? 0) / 2);
    const whole = run({ ...options, schedule });
    const half = run({ ...options, schedule: { ...schedule, healAtUs } });
    expect(half.broadcasts).toBeLessThan(whole.broadcasts);
    expect(half.broadcasts).toBe(
      (schedule.operations ?? []).filter(({ atUs, operation }) => atUs <= healAtUs && operation.kind === 'broadcast')
        .length,
    );
  });

  it('performs operations in order of time, whatever their order in the schedule', () => {
    const options = optionsOf('partition', '1');
    const { operations = [], ...schedule } = materialize(options);
    const digestOf = (inOrder: typeof operations) =>
      run({ ...options, schedule: { ...schedule, operations: inOrder } }).digest;
    expect(digestOf([...operations].reverse())).toBe(digestOf(operations));
  });

  it('rejects a fault of an unknown rule, and an operation of an unknown node', () => {
    const options = optionsOf('partition', '1');
    const schedule = materialize(options);
    const faults = [{ fault: faultOf('crash-nobody #1'), when: { atUs: 5 } }];
    expect(() => run({ ...options, schedule: { ...schedule, faults } })).toThrow(
      'fault "crash-nobody #1" of the schedule matches no fault rule of the scenario',
    );
    const operations = [{ atUs: 5, node: 'c99', operation: { kind: 'connect' } as const }];
    expect(() => run({ ...options, schedule: { ...schedule, operations } })).toThrow(
      'operation 1 of the schedule names an unknown node: "c99"',
    );
  });
});
