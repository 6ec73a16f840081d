import { describe, expect, it } from 'vitest';
import { registry } from '../../../src/harness/built-in-protocols.ts';
import { evaluateMutationCheck, isMissed, planMutationChecks } from '../../../src/search/mutation-check.ts';
import { planOf } from '../../support/exploration.ts';
import { resultWith, violationOf } from '../../support/results.ts';

function planned(texts: Readonly<Record<string, string>>) {
  return planMutationChecks(planOf(texts).scenarios);
}

/** Where the mistake of the chat server is known to be caught. */
const mutationCheck = registry.get('chat-server')?.mutants?.['ack-before-sync']?.failsIn?.scenario ?? '';

describe('a mutation check', () => {
  it('is the first mutant of each protocol that names a scenario', () => {
    const mutationChecks = planned({ a: 'protocol: chat-server', b: 'protocol: chat-server', c: 'protocol: newsfeed' });
    expect(
      mutationChecks.map(({ mutationCheck: { protocol, mutant, description } }) => [protocol, mutant, description]),
    ).toEqual([
      ['chat-server', 'ack-before-sync', 'it was not run'],
      ['newsfeed', null, 'it has no mutants'],
    ]);
    expect(mutationChecks[0]?.source?.input).toMatchObject({
      file: `${mutationCheck}.yaml`,
      mutant: 'ack-before-sync',
    });
    expect(isMissed(mutationChecks[1]?.mutationCheck ?? { ...never })).toBe(false);
  });

  it('runs in the explored scenario of that name', () => {
    const [first] = planned({ [mutationCheck]: 'protocol: chat-server' });
    expect(first?.source?.input.text).toContain('A few words.');
  });

  it('exists for every shipped protocol with mutants', () => {
    const without = [...registry.values()].filter(({ mutants = {} }) => {
      return Object.keys(mutants).length > 0 && Object.values(mutants).every(({ failsIn }) => failsIn === undefined);
    });
    expect(without.map(({ name }) => name)).toEqual([]);
  });

  it('is caught if one of the properties that it breaks is violated', () => {
    const [mutationCheck] = planned({ a: 'protocol: chat-server' });
    if (mutationCheck === undefined) throw new Error('there is one');
    const judged = (...signatures: readonly string[]) =>
      evaluateMutationCheck(
        mutationCheck,
        resultWith({ violations: signatures.map((signature) => violationOf(signature)) }),
      );
    expect(judged('ordered/gap', 'persisted/lost')).toMatchObject({
      isCaught: true,
      description: 'caught by persisted',
    });
    expect(judged('ordered/gap')).toMatchObject({
      isCaught: false,
      description: 'persisted or all-or-nothing should be violated, but only ordered was violated',
    });
    expect(judged().description).toBe('persisted or all-or-nothing should be violated, but the run is held');
    expect([judged(), judged('persisted/lost')].map(isMissed)).toEqual([true, false]);
  });
});

const never = { protocol: '', mutant: 'm', scenario: null, seed: null, isCaught: false, description: '' };
