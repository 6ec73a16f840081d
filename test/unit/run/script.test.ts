import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { ScenarioData } from '../../../src/api/index.ts';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { execute } from '../../../src/run/execution.ts';
import { boundsOfRun } from '../../../src/run/facts/bounds.ts';
import { recordedCaseOf } from '../../../src/run/recorded-case.ts';
import { runCase } from '../../../src/run/run.ts';
import { Phase } from '../../../src/run/script/phase.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import { type WrittenPhase, withTests } from '../../support/cases.ts';

interface Script {
  readonly phases: readonly WrittenPhase[];
  readonly operations?: readonly { readonly phase?: number; readonly [key: string]: unknown }[];
  readonly faults?: WrittenPhase['faults'];
  readonly [key: string]: unknown;
}

/** A first phase delivers one message. Entries are in the second by default, and operations are messages of c1. */
function optionsOf({ phases, operations = [], faults = [], ...keys }: Script) {
  const data: object = { protocol: 'chat-server', topology: { clients: 2, rooms: ['general'] }, ...keys };
  const system = prepareScenario(data as ScenarioData, {});
  const message = { at: '0s', client: 'c1', broadcast: 'general' };
  const operationsIn = (number: number) =>
    [{ phase: 1 }, ...operations].flatMap(({ phase = 2, ...own }) => (phase === number ? { ...message, ...own } : []));
  const test = [{ until: 'delivered' }, ...phases].map((phase, index) => ({
    ...phase,
    operations: operationsIn(index + 1),
    faults: index === 1 ? faults : [],
  }));
  return { system, case: withTests(caseOf(system.scenario), { test }) };
}

function run(script: Script) {
  return runCase(optionsOf(script)).result;
}

const backlog = {
  phases: [{ until: 'acknowledged' }],
  operations: [{ count: 20, 'every-trips': 1 }],
  faults: [{ at: '0s', disconnect: 'c2', for: '1ms', through: 2 }],
};

describe('a fault with `through`', () => {
  it.each([1, 100])('lasts until the last acknowledgement, with a latency of %i ms', (ms) => {
    const time = `${ms}ms`;
    const { verdict, bounds } = run({
      ...backlog,
      network: { latency: { p50: time, p90: time, p99: time, max: time } },
    });
    expect(verdict).toBe('passed');
    expect(bounds.offlineUs).toBeGreaterThan(20 * ms * 1_000);
  });

  it('keeps its length in a recorded case, which has no script', () => {
    const options = optionsOf(backlog);
    const scripted = execute({ ...options, recordDecisions: true });
    const repeated = execute({ ...options, case: recordedCaseOf(scripted) });
    expect(boundsOfRun(repeated).offlineUs).toBe(boundsOfRun(scripted).offlineUs);
  });

  it('ends at `limits.absence`, and leaves its test inconclusive', () => {
    const { verdict, bounds, tests } = run({ ...backlog, limits: { absence: '5ms' } });
    expect([verdict, bounds.offlineUs]).toEqual(['inconclusive', 5_000]);
    expect(tests[0]?.waitedFor).toContain('limits.absence');
  });
});

it.each<[string, Script]>([
  [
    'traffic affected by partition-c1-and-c2',
    {
      phases: [{}],
      operations: [{}],
      faults: [{ between: ['c1', 'c2'] }, { isolate: 'c1' }].map((partition) => ({ at: '0s', partition, for: '1s' })),
    },
  ],
  ['limits.absence', { ...backlog, phases: [{ lasts: '9s' }], limits: { absence: '1s' } }],
  [
    'a new connection of c2',
    {
      phases: [{ until: { reconnected: ['c2'] } }],
      operations: [{ client: 'c2' }],
      faults: [{ at: '1s', crash: 'c2', restart: 'never' }],
    },
  ],
  ['the phase has none', { phases: [{ until: 'acknowledged' }] }],
])('a script without effect names "%s"', (text, script) => {
  expect(run(script)).toMatchObject({ verdict: 'inconclusive', tests: [{ waitedFor: expect.stringContaining(text) }] });
});

describe('a phase', () => {
  it('repeats a fault until its event has come', () => {
    const faults = [{ every: '1s', disconnect: 'c2', for: '10ms' }];
    const operations = [{ count: 2, every: '3500ms' }];
    const result = run({ phases: [{ until: 'acknowledged' }, { lasts: '5s' }], operations, faults });
    expect(result.faults.get('disconnect')).toBe(3);
  });

  it('keeps a fault going until traffic has met it', () => {
    const faults = [{ at: '0s', 'disk-full': 'server', for: '1ms' }];
    expect(run({ phases: [{}], operations: [{ at: '2s' }], faults }).faults.has('refused-write')).toBe(true);
  });

  it('sends again for a trigger that has missed its message', () => {
    const faults = [{ after: { synced: 'server' }, from: '400ms', crash: 'server' }];
    const result = run({ phases: [{}], operations: [{}], faults });
    expect([result.verdict, result.broadcasts, result.faults.get('crash')]).toEqual(['passed', 3, 1]);
  });

  it('names a trigger that never comes, and the later phases do not run', () => {
    const faults = [{ after: { synced: 'c2' }, crash: 'server' }];
    const { verdict, questions, broadcasts } = run({ phases: [{}, {}], operations: [{ phase: 3 }], faults });
    expect([verdict, broadcasts]).toEqual(['inconclusive', 1]);
    expect(questions[0]?.reason).toContain('the trigger of crash-server (phase 2)');
  });

  it('repeats a message whose client was down', () => {
    const faults = [{ at: '0s', crash: 'c1', restart: '1s' }];
    const { verdict, outcomes } = run({ phases: [{ until: 'acknowledged' }], operations: [{}], faults });
    expect([verdict, outcomes.acknowledged]).toEqual(['passed', 2]);
  });

  it('goes on without its event only if it has a patience', () => {
    const faults = [{ at: '0s', pause: 'server', for: '1ms', through: 2 }];
    const verdictOf = (keys: object) =>
      run({ phases: [{ until: 'acknowledged', ...keys }], operations: [{}], faults }).verdict;
    expect([verdictOf({ patience: '1s' }), verdictOf({})]).toEqual(['passed', 'inconclusive']);
  });

  it.each(['healed', { reconnected: ['c2'] }])('waits until %j', (until) => {
    const faults = [{ at: '0s', disconnect: 'c2', for: '3s' }];
    const { bounds } = run({ phases: [{ until }, {}], operations: [{ phase: 3 }], faults });
    expect(bounds.silenceUs / 1e6).toBeCloseTo(3.2, 0);
  });

  it('does not wait for the delivery to a paused receiver', () => {
    const faults = [{ at: '0s', pause: 'c2', for: '1ms', through: 2 }];
    expect(run({ phases: [{ until: 'delivered' }], operations: [{}], faults }).bounds.faultUs).toBeLessThan(1e6);
  });
});

it.each([
  [{ faults: [{ at: '0s', pause: 'c1', through: 1 }] }, 'lasts through a phase that does not follow it'],
  [{ faults: [{ at: '0s', pause: 'c1', through: 3 }] }, 'lasts through a phase that does not follow it'],
  [{ phases: [{ until: { reconnected: ['nobody'] } }] }, 'nobody'],
])('%j is an error', (keys, message) => {
  expect(() => run({ phases: [{}], ...keys })).toThrow(message);
});

it('a phase that ends before its operations are due is a bug of tutti', () => {
  const poll = vi.spyOn(Phase.prototype, 'poll').mockReturnValue({ name: 'ended' });
  onTestFinished(() => poll.mockRestore());
  const script = { phases: [{}], operations: [{}, { at: '5s' }] };
  expect(() => run(script)).toThrow('the phases of a script only advance');
});
