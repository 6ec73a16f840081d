/**
 * Each shipped regression can still fail: with its bug restored, it has the recorded finding. That run must use every
 * recorded decision. A correct run need not, because some decisions are about packets that only the bug sends.
 */
import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { replay } from '../../src/api/index.ts';
import { raftChatWith } from '../../src/protocols/raft-chat/index.ts';
import { correctRules, type Rules } from '../../src/protocols/raft-chat/state/rules.ts';
import { decisionsOf, protocolSystem, runCase } from '../../src/run/index.ts';
import { preparedOf } from '../support/failures.ts';

const folder = 'scenarios/protocols/regressions';

/** For each file, a wrong rule of `raft-chat` that restores its bug. */
const mutants: Readonly<Record<string, Partial<Rules>>> = {
  'fetched-ever-more.json': { mayPrefetch: () => true },
  'left-then-spoke-after-a-restart.json': { mayHaveExpired: (isIdle) => isIdle },
  'spoke-late-in-a-deleted-room.json': { mayHaveExpired: (_isIdle, isFollowing) => !isFollowing },
  'visited-before-a-room-was-heard-of.json': { needsLookupOnArrival: () => false },
};

/** Its bug sends packets without end, until `limits.events` ends the run. */
const reachesLimit = 'fetched-ever-more.json';

it('every regression has a mutant', () => {
  expect(Object.keys(mutants).sort()).toEqual(readdirSync(folder).sort());
});

it.each(Object.entries(mutants))('%s fails only with its mutant, which uses every decision', (name, wrongRules) => {
  const file = `${folder}/${name}`;
  expect(replay(file, { protocol: raftChatWith(correctRules) }).verdict).toBe('passed');

  const protocol = raftChatWith({ ...correctRules, ...wrongRules });
  const { verdict, questions, finding, failure } = replay(file, { protocol });
  const outcome = [verdict, finding?.check ?? questions[0]?.kind];
  expect(outcome).toEqual(name === reachesLimit ? ['inconclusive', 'limit'] : ['failed', failure.finding.check]);
  if (name !== reachesLimit)
    expect(finding).toMatchObject({ key: failure.finding.key, faults: failure.finding.faults });

  const system = { ...preparedOf(failure.scenario!), code: protocolSystem(protocol) };
  const { details } = runCase({ system, case: failure.case, recordDecisions: true });
  expect(decisionsOf(details).case.pins).toEqual(expect.arrayContaining([...failure.case.pins]));
});
