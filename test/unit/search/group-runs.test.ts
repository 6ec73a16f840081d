import { expect, it } from 'vitest';
import { Deadline } from '../../../src/harness/deadline.ts';
import { findingLabel } from '../../../src/report/verdict.ts';
import type { RunResult } from '../../../src/run/index.ts';
import { decideGroup, type GroupContext } from '../../../src/search/group-runs.ts';
import { situationsOf } from '../../support/exploration-results.ts';
import { resultWith, stuckFor, violationOf } from '../../support/results.ts';

/** The result of a run by its situations, each of which is a letter. Runs that are not listed hold. */
type Results = Readonly<Record<string, Partial<RunResult> | 'timeout' | 'interrupt'>>;

async function decide(group: string, results: Results = {}, needCrash = '', knownLosses = '') {
  const runs: string[] = [];
  const blamed: string[] = [];
  const accepted: string[] = [];
  const states: Record<string, string> = {};
  const context: GroupContext = {
    effectOf: (name) => ({ faults: needCrash.includes(name) ? ['crash'] : [], specialMessages: 2 }),
    async attempt(planned, mustFinish) {
      const given = results[planned.join('')];
      if (given === 'interrupt' || (results.timeIsUp && runs.length > 0 && !mustFinish)) return undefined;
      runs.push(planned.join(''));
      const request = { testCase: 0, jobIndex: 1, seed: '1', planned, deadline: new Deadline() };
      if (given === 'timeout') return { request, result: undefined, why: 'unfinished', failures: [] };
      return { request, result: resultWith({ planned, situations: situationsOf(planned), ...given }), failures: [] };
    },
    waiverOf: (kind, names) =>
      kind === 'lost' && names.some((name) => knownLosses.includes(name)) ? { by: 'known', entry: 0 } : null,
    amend({ request }, { verdict }) {
      if (verdict === 'held') accepted.push(`${request.planned?.join('')}`);
    },
    blame({ request }, name, kinds) {
      if (kinds.length > 0) blamed.push(`${name} in ${request.planned?.join('')}`);
    },
    settle({ name, verdict, findings, questions, needsOthers }) {
      const details = [...findings.map(findingLabel), ...questions.map(({ kind }) => kind)];
      states[name] = [verdict, ...details, ...(needsOthers ? ['shared'] : [])].join(': ');
    },
  };
  await decideGroup([...group], await context.attempt([...group]), context);
  return { runs, blamed, states, ...(accepted.length > 0 && { accepted }) };
}

const lost = { ...violationOf('persisted/accepted-lost'), kind: 'lost' as const };
const failsIn = (group: string, name: string) => ({ violations: [lost], situations: situationsOf([...group], name) });
const failedInSharedRun = 'violated: lost: shared';
const failsInAudit = { violations: [{ ...lost, atUs: 60e6 }] };

it('a group that holds needs one run, and a situation counts only if it has happened', async () => {
  expect(await decide('abc', {}, 'a')).toEqual({
    runs: ['abc'],
    blamed: [],
    states: { a: 'unknown: no-effect', b: 'held', c: 'held' },
  });
});

it('a fault does not count if the system has not worked before it', async () => {
  const crash = new Map([['crash', 1]]);
  const alone = { situations: [], faults: crash, faultsBeforeTraffic: crash };
  expect((await decide('a', { a: alone }, 'a')).states).toEqual({ a: 'unknown: no-effect' });
  const situations = situationsOf(['a', 'b']).map((each) => ({ ...each, faults: crash }));
  expect((await decide('ab', { ab: { ...alone, situations } }, 'ab')).states).toEqual({
    a: 'unknown: no-effect',
    b: 'held',
  });
});

it('a situation that fails alone has its own run as the failure, and the others run again', async () => {
  expect(await decide('abc', { abc: failsIn('abc', 'b'), b: failsIn('b', 'b') })).toEqual({
    runs: ['abc', 'b', 'ac'],
    blamed: ['b in b'],
    states: { a: 'held', b: 'violated: lost', c: 'held' },
  });
});

it("a finding that only the group shows keeps the group's run", async () => {
  expect(await decide('abc', { abc: failsIn('abc', 'b') })).toMatchObject({
    blamed: ['b in abc'],
    states: { a: 'held', b: failedInSharedRun, c: 'held' },
  });
});

it("an interrupt before the situation has run alone keeps the group's run", async () => {
  expect(await decide('abc', { abc: failsIn('abc', 'b'), b: 'interrupt', ac: 'interrupt' })).toEqual({
    runs: ['abc'],
    blamed: ['b in abc'],
    states: { b: failedInSharedRun },
  });
});

it('a finding of the audit is bisected', async () => {
  expect(await decide('abcd', { abcd: failsInAudit, ab: failsInAudit, a: failsInAudit })).toEqual({
    runs: ['abcd', 'ab', 'a', 'b', 'cd'],
    blamed: ['a in a'],
    states: { a: 'violated: lost', b: 'held', c: 'held', d: 'held' },
  });
});

it('situations that a run has not reached get a new run', async () => {
  const { runs, states } = await decide('abc', { abc: { situations: situationsOf([...'abc'], 'a') } });
  expect([runs, states.c]).toEqual([['abc', 'bc'], 'held']);
});

it('a size limit leaves its situation unknown, and the others run again for their audit', async () => {
  expect(await decide('abc', { abc: { oversizedBytes: 4_000 } })).toEqual({
    runs: ['abc', 'ab'],
    blamed: [],
    states: { a: 'held', b: 'held', c: 'unknown: no-effect' },
  });
});

it('a system that fails at its start gets no second run', async () => {
  expect(await decide('abc', { abc: { ...stuckFor('not ready'), situations: [] } })).toMatchObject({
    runs: ['abc'],
    blamed: ['a in abc'],
  });
});

it('a run without a result decides nothing', async () => {
  const { states } = await decide('ab', { ab: 'timeout' });
  expect(states).toEqual({ a: 'unknown: no-result', b: 'unknown: no-result' });
});

it('a known finding of one situation explains the run of its group', async () => {
  expect(
    await decide('abc', { abc: failsIn('abc', 'c'), ab: failsIn('ab', 'a'), a: failsIn('a', 'a') }, '', 'a'),
  ).toMatchObject({
    blamed: [],
    accepted: ['a', 'ab', 'abc'],
    states: { a: 'held: known: lost', b: 'held', c: 'held' },
  });
});

it('a known finding explains no other kind of finding in the run of its group', async () => {
  const duplicated = { ...violationOf('exactly-once/delivered-twice'), kind: 'duplicated' as const };
  const abc = { ...failsIn('abc', 'b'), violations: [lost, duplicated] };
  expect(await decide('abc', { abc, b: failsIn('b', 'b') }, '', 'b')).toMatchObject({
    blamed: ['b in abc'],
    accepted: ['b'],
    states: { b: 'violated: known: lost: duplicated: shared' },
  });
});

it('a known finding of another situation is no excuse', async () => {
  const { blamed } = await decide('abc', { abc: failsIn('abc', 'b'), b: failsIn('b', 'b') }, '', 'a');
  expect(blamed).toEqual(['b in b']);
});

it('a finding that only the group shows stays, although another situation has another kind', async () => {
  const duplicated = { ...violationOf('exactly-once/delivered-twice'), kind: 'duplicated' as const };
  const repeatsInC = (group: string) => ({ violations: [duplicated], situations: situationsOf([...group], 'c') });
  expect(await decide('abc', { abc: failsIn('abc', 'b'), ac: repeatsInC('ac'), c: repeatsInC('c') })).toMatchObject({
    blamed: ['c in c', 'b in abc'],
    states: { a: 'held', b: failedInSharedRun, c: 'violated: duplicated' },
  });
});

it('the end of --for does not stop the runs that decide whether a finding is known', async () => {
  const results = { timeIsUp: {}, abc: failsIn('abc', 'c'), ab: failsIn('ab', 'a'), a: failsIn('a', 'a') };
  expect(await decide('abc', results, '', 'a')).toMatchObject({ blamed: [], states: { a: 'held: known: lost' } });
  expect(await decide('abc', results)).toMatchObject({ runs: ['abc'], blamed: ['c in abc'] });
});

it('a situation whose special messages were all refused has no effect', async () => {
  const refusing = (refused: number) => ({ situations: situationsOf(['a']).map((each) => ({ ...each, refused })) });
  expect((await decide('a', { a: refusing(2) })).states).toEqual({ a: 'unknown: no-effect' });
  expect((await decide('a', { a: refusing(1) })).states).toEqual({ a: 'held' });
});
