import { expect, it } from 'vitest';
import { type EntryId, findingsWithEntry, nameOfEntry } from '../../../src/judge/index.ts';
import { knownScopeOf, knownWaiver } from '../../../src/judge/known.ts';
import type { ScopeFacts } from '../../../src/judge/verdict.ts';
import type { FaultSet, KnownFinding, KnownScope } from '../../../src/scenario/known.ts';
import { violationOf } from '../../support/results.ts';

const finding = violationOf('persisted/lost');
const entryOf = (faults: KnownFinding['faults']) => ({ key: finding.key, faults, reason: 'x' });

it.each<[KnownFinding['faults'], FaultSet, boolean]>([
  ['any', [], true],
  ['any', ['deploys'], true],
  [['power-loss'], [], false],
  [['power-loss'], ['deploys'], false],
  [['power-loss'], ['network', 'power-loss'], true],
  [[], [], true],
  [[], ['crashes'], false],
  [['network', 'power-loss'], ['power-loss'], false],
  [['network', 'power-loss'], ['network', 'power-loss', 'clocks'], true],
  [['power-loss'], ['posix-power-loss'], true],
  [['posix-power-loss'], ['power-loss'], false],
])('an entry for %j waives a finding after %j: %s', (accepted, faults, isWaived) => {
  expect(knownWaiver([entryOf(accepted)], { ...finding, faults }) !== null).toBe(isWaived);
});

it('names the first entry that has the key and a fitting set', () => {
  const known = [{ ...entryOf('any'), key: { name: 'other' } }, entryOf(['clocks']), entryOf(['deploys'])];
  expect(knownWaiver(known, { ...finding, faults: ['deploys'] })).toEqual({ by: 'known', entry: 2 });
});

it.each<[KnownScope, ScopeFacts, boolean]>([
  [{}, { hits: [['api']], served: 'none' }, true],
  [{ at: ['db'] }, { hits: [['db']] }, true],
  [{ at: ['db'] }, { hits: [['api', 'db'], ['db']] }, true],
  [{ at: ['db'] }, { hits: [['api'], ['db']] }, false],
  [{ at: ['api', 'db'] }, { hits: [['api'], ['db']] }, true],
  [{ at: ['db'] }, { hits: [] }, false],
  [{ at: ['db'] }, {}, false],
  [{ served: 'some' }, { served: 'some' }, true],
  [{ served: 'some' }, { served: 'senders' }, false],
  [{ served: 'some' }, { served: 'none' }, false],
])('a line with %j waives a finding with %j: %s', (scope, facts, isWaived) => {
  expect(knownWaiver([{ ...entryOf('any'), ...scope }], { ...finding, ...facts }) !== null).toBe(isWaived);
});

it('prefers the narrowest line, so that a wider one does not make it look stale', () => {
  const known = [entryOf('any'), { ...entryOf('any'), at: ['api', 'db'] }, { ...entryOf('any'), at: ['db'] }];
  expect(knownWaiver(known, { ...finding, hits: [['db']] })).toEqual({ by: 'known', entry: 2, scope: { at: ['db'] } });
});

it('the scope of findings has all their hits, and no `at` if one of them has none', () => {
  expect(knownScopeOf([{ hits: [['db']] }, { hits: [['api', 'db']] }])).toEqual({ at: ['api', 'db'] });
  expect(knownScopeOf([{ hits: [['db']] }, { hits: [] }])).toEqual({});
});

it('a finding after a breach has an entry only if the breach is waived', () => {
  const breach = { ...violationOf('one-leader/two-leaders'), isBreach: true, event: finding.event + 1 };
  const later = { ...finding, event: breach.event + 1 };
  expect(findingsWithEntry([finding, breach, later])).toEqual([finding, breach]);
  expect(findingsWithEntry([finding, { ...breach, waiver: { by: 'known', entry: 0 } }, later])).toHaveLength(3);
});

it.each<[string, EntryId]>([
  ['not delivered without a fault', { key: { name: 'not-delivered' }, faults: [] }],
  ['lost after network+power-loss', { key: { name: 'lost' }, faults: ['network', 'power-loss'] }],
  [
    'api threw in parse with exit code 1 after crashes',
    { key: { name: 'threw', program: 'api', status: 1, function: 'parse' }, faults: ['crashes'] },
  ],
])('names the entry "%s"', (name, entry) => expect(nameOfEntry(entry)).toBe(name));
