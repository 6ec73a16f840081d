import { expect, it, onTestFinished, vi } from 'vitest';
import { Deadline } from '../../../src/harness/deadline.ts';
import { executePrepared, runOptionsOf } from '../../../src/harness/prepare.ts';
import { neededFaults } from '../../../src/judge/known.ts';
import { run } from '../../../src/run/run.ts';
import { controlScenarioOf } from '../../../src/scenario/control.ts';
import { runSeedTask } from '../../../src/search/workers/seed-tasks.ts';
import { scheduleOfSeed } from '../../../src/simulator/random/index.ts';
import { prepareText } from '../../support/failures.ts';

const schedule = scheduleOfSeed('1');
const prepare = (data: object) => prepareText({ file: 'a.yaml', text: JSON.stringify(data) }).prepared;
const send = (at: string) => ({ at, client: 'c1', broadcast: 'general' });
const feed = { protocol: 'newsfeed', guarantees: { order: 'none' }, topology: { clients: 3, rooms: ['general'] } };

it('a control run has no random faults of other classes', () => {
  const network = { loss: '5%', duplicate: '5%', reorder: '5%' };
  const options = runOptionsOf(prepare({ protocol: 'chat-server', network, disk: { 'fail-sync': '20%' } }), schedule);
  const faultsWith = (...kept: readonly 'network'[]) =>
    [...run({ ...options, scenario: controlScenarioOf(options.scenario, kept, []) }).faults.keys()].sort();
  expect(faultsWith()).toEqual([]);
  expect(faultsWith('network')).toEqual(['drop', 'duplicate', 'reorder']);
});

it('a disconnect among the operations is a fault, and wrong clocks that change nothing are not needed', () => {
  const operations = [send('1s'), { at: '2s', disconnect: 'c2' }, send('3s'), { at: '9s', connect: 'c2' }];
  const { result, controls } = executePrepared(prepare({ ...feed, operations, clocks: { skew: '1s' } }), schedule);
  expect(result.findings).toMatchObject([{ faults: ['disconnects', 'clocks'] }]);
  expect(neededFaults(result.findings[0]!, controls)).toEqual(['disconnects']);
});

it('the findings of a run share their control runs, and a run without findings makes none', () => {
  const tests = ['a', 'b', 'c', 'd'];
  const operations = tests.map((name) => ({ in: name, ...send('2s') }));
  const pause = { in: 'b', at: '0s', pause: 'c3', for: '1ms' };
  const faults = [pause, ...['c', 'd'].map((name) => ({ in: name, at: '1s', disconnect: 'c2', for: '8s' }))];
  const scenario = { ...feed, tests, operations, faults };
  const { findings } = executePrepared(prepare(scenario), schedule).result;
  const known = [{ finding: findings[0]!.key, faults: ['disconnects'], reason: 'x' }];
  const outcomeOf = (data: object) => {
    let runs = 0;
    const { result } = executePrepared(prepare(data), schedule, { onControlRun: () => runs++ });
    return [result.verdict, result.findings.length, runs];
  };
  expect(outcomeOf({ ...scenario, known })).toEqual(['passed', 2, 2]);
  expect(outcomeOf({ ...scenario, known, faults: [pause] })).toEqual(['passed', 0, 0]);
});

it('the timeout is for each run, and a control run that exceeds it leaves the finding in doubt', () => {
  const known = [{ finding: { check: 'undelivered', at: 'reconnected-client' }, faults: ['disconnects'], reason: 'x' }];
  const faults = [{ at: '1s', disconnect: 'c2', for: '8s' }];
  const prepared = prepare({ ...feed, operations: [send('2s')], faults, known });
  let seconds = 0;
  let searchMs = Number.POSITIVE_INFINITY;
  const uptime = vi.spyOn(process, 'uptime').mockImplementation(() => seconds);
  onTestFinished(() => uptime.mockRestore());
  const replyIfRunsTake = (...lengths: number[]) => {
    const instantiate: typeof prepared.system.instantiate = (options) => {
      seconds += lengths.shift()!;
      return prepared.system.instantiate(options);
    };
    const task = { suite: 0, jobIndex: 0, seed: '1', deadline: new Deadline().within(searchMs), timeoutMs: 3_000 };
    const slow = { ...prepared, system: { ...prepared.system, instantiate } };
    return runSeedTask({ kind: 'run', ...task }, { prepared: slow }, { onProgress() {} });
  };
  expect(replyIfRunsTake(2, 2)).toMatchObject({
    result: { verdict: 'passed', findings: [{ waiver: { by: 'known' } }] },
  });
  const doubtful = {
    verdict: 'inconclusive',
    findings: [{ key: known[0]!.finding }],
    questions: [{ kind: 'no-result' }],
  };
  expect(replyIfRunsTake(2, 4)).toMatchObject({ result: doubtful });
  searchMs = 2_500;
  expect(replyIfRunsTake(2, 2).kind).toBe('timed-out');
});

it('a known finding is waived only under its own fault class', () => {
  const scenario = { ...feed, operations: [send('2s')], faults: [{ at: '1s', disconnect: 'c2', for: '8s' }] };
  const verdictUnder = (name: string) => {
    const known = [{ finding: { check: 'undelivered', at: 'reconnected-client' }, faults: [name], reason: 'x' }];
    return executePrepared(prepare({ ...scenario, known }), schedule).result.verdict;
  };
  expect(verdictUnder('disconnects')).toBe('passed');
  expect(verdictUnder('power-loss')).toBe('failed');
});
