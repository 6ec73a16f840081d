import { describe, expect, it } from 'vitest';
import { evaluateCanary, isMissed, planCanaries } from '../../../src/explore/canary.ts';
import { registry } from '../../../src/index.ts';
import { planOf } from '../../support/exploration.ts';
import { resultWith, violationOf } from '../../support/results.ts';

function planned(texts: Readonly<Record<string, string>>) {
  const scenarios = planOf(texts).scenarios;
  return planCanaries(
    scenarios.map(({ input, prepared }) => ({
      source: { kind: 'scenario', input, protocolSpecifier: prepared.protocolSpecifier },
      prepared,
    })),
  );
}

/** Where the mistake of the chat server is known to be caught. */
const canary = registry.get('chat-server')?.mutants?.['ack-before-sync']?.canary?.scenario ?? '';

describe('a canary', () => {
  it('is the first mutant of each protocol that names a scenario', () => {
    const canaries = planned({ a: 'protocol: chat-server', b: 'protocol: chat-server', c: 'protocol: newsfeed' });
    expect(canaries.map(({ canary: { protocol, mutant, description } }) => [protocol, mutant, description])).toEqual([
      ['chat-server', 'ack-before-sync', 'it was not run'],
      ['newsfeed', null, 'it has no mutants'],
    ]);
    expect(canaries[0]?.source?.input).toMatchObject({ file: `${canary}.yaml`, mutant: 'ack-before-sync' });
    expect(isMissed(canaries[1]?.canary ?? { ...never })).toBe(false);
  });

  it('runs in the explored scenario of that name', () => {
    const [first] = planned({ [canary]: 'protocol: chat-server' });
    expect(first?.source?.input.text).toContain('A few words.');
  });

  it('exists for every shipped protocol with mutants', () => {
    const without = [...registry.values()].filter(({ mutants = {} }) => {
      return Object.keys(mutants).length > 0 && Object.values(mutants).every(({ canary }) => canary === undefined);
    });
    expect(without.map(({ name }) => name)).toEqual([]);
  });

  it('is caught if one of the properties that it breaks is violated', () => {
    const [canary] = planned({ a: 'protocol: chat-server' });
    if (canary === undefined) throw new Error('there is one');
    const judged = (...signatures: readonly string[]) =>
      evaluateCanary(canary, resultWith({ violations: signatures.map((signature) => violationOf(signature)) }));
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
