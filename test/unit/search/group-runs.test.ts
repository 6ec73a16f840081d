import { expect, it } from 'vitest';
import type { RunResult } from '../../../src/run/index.ts';
import { decideGroup, type GroupContext } from '../../../src/search/group-runs.ts';
import { Deadline } from '../../../src/search/load/deadline.ts';
import { testsOf } from '../../support/exploration-results.ts';
import { resultWith, stuckFor, violationOf } from '../../support/results.ts';

/** The result of a run by its tests, each of which is a letter. Runs that are not listed pass. */
type Results = Readonly<Record<string, Partial<RunResult> | 'timeout' | 'interrupt'>>;

async function decide(group: string, results: Results = {}, { needCrash = '', testsPerRunCost = 9 } = {}) {
  const runs: string[] = [];
  const states: Record<string, string> = {};
  const context: GroupContext = {
    isInStartup: () => false,
    outweighsRun: (names) => names.length > testsPerRunCost,
    async attempt(planned) {
      const given = results[planned.join('')];
      if (given === 'interrupt') return undefined;
      runs.push(planned.join(''));
      const request = { suite: 0, jobIndex: 1, seed: '1', planned, deadline: new Deadline() };
      if (given === 'timeout') return { request, result: undefined, why: 'unfinished' };
      const tests = testsOf(planned).map((each) => ({
        ...each,
        waitedFor: needCrash.includes(each.name) ? 'a crash' : null,
      }));
      return { request, result: resultWith({ planned, tests, ...given }) };
    },
    settle({ name, hasFindings, questions }) {
      states[name] = [...(hasFindings ? ['finding'] : []), ...questions.map(({ kind }) => kind)].join(': ') || 'passed';
    },
  };
  await decideGroup([...group], await context.attempt([...group]), context);
  return { runs, states };
}

const lostIn = (test: string) => ({ ...violationOf('persisted/acknowledged-lost'), kind: 'lost' as const, test });

/** `group` has begun up to `name`. */
function deadIn(group: string, name: string, ...others: RunResult['findings']): Partial<RunResult> {
  const { findings = [], ...stuck } = stuckFor('no answer');
  const own = findings.map((violation) => ({ ...violation, test: name }));
  return { ...stuck, findings: [...others, ...own], tests: testsOf([...group], name) };
}

it('a group that passes needs one run, and a test counts only if it has happened', async () => {
  expect(await decide('abc', {}, { needCrash: 'a' })).toEqual({
    runs: ['abc'],
    states: { a: 'no-effect', b: 'passed', c: 'passed' },
  });
});

it('findings cost no further run, and each belongs to its own test', async () => {
  expect(await decide('abc', { abc: { findings: [lostIn('a'), lostIn('c')] } })).toEqual({
    runs: ['abc'],
    states: { a: 'finding', b: 'passed', c: 'finding' },
  });
});

it('after a test that kills the system, all others run again', async () => {
  expect(await decide('abc', { abc: deadIn('abc', 'b') })).toEqual({
    runs: ['abc', 'ac'],
    states: { a: 'passed', b: 'finding', c: 'passed' },
  });
});

it('tests that cost more than a run are repeated once, however many later tests kill the system', async () => {
  const results = { abcdef: deadIn('abcdef', 'c'), def: deadIn('def', 'd'), ef: deadIn('ef', 'f') };
  expect(await decide('abcdef', results, { testsPerRunCost: 1 })).toEqual({
    runs: ['abcdef', 'def', 'ef', 'abe'],
    states: { a: 'passed', b: 'passed', c: 'finding', d: 'finding', e: 'passed', f: 'finding' },
  });
});

it('a test keeps the finding of a run that was cut short, also if its next run passes or is not made', async () => {
  const abc = deadIn('abc', 'b', lostIn('a'));
  expect((await decide('abc', { abc })).states.a).toBe('finding');
  expect((await decide('abc', { abc, ac: 'interrupt' })).states).toEqual({
    a: 'finding: no-result',
    b: 'finding',
  });
});

it('a finding is no proof that a test has had its effect', async () => {
  const { states } = await decide('a', { a: { findings: [lostIn('a')] } }, { needCrash: 'a' });
  expect(states.a).toBe('finding: no-effect');
});

it('no test gets a tick if the system dies in the final reads', async () => {
  const ab = { ...deadIn('ab', 'b'), tests: testsOf(['a', 'b']) };
  expect(await decide('ab', { ab })).toEqual({ runs: ['ab'], states: { a: 'finding', b: 'finding' } });
});

it('a death at the final crash is no finding of a test, and leaves each inconclusive', async () => {
  const ab = { ...deadIn('ab', 'final-crash'), tests: testsOf(['a', 'b']) };
  expect((await decide('ab', { ab })).states).toEqual({ a: 'no-effect', b: 'no-effect' });
});

it('tests that a run has not reached get a new run', async () => {
  const { runs, states } = await decide('abc', { abc: { tests: testsOf([...'abc'], 'a') } });
  expect([runs, states.c]).toEqual([['abc', 'bc'], 'passed']);
});

it('a system that fails at its start gets no second run, and no waiver makes that a pass', async () => {
  const abc = { ...stuckFor('not ready'), tests: [] };
  expect(await decide('abc', { abc })).toEqual({
    runs: ['abc'],
    states: { a: 'finding: no-delivery' },
  });
});

it('a run without a result decides nothing', async () => {
  const { states } = await decide('ab', { ab: 'timeout' });
  expect(states).toEqual({ a: 'no-result', b: 'no-result' });
});
