import { expect, it } from 'vitest';
import { knownWaiver } from '../../../src/judge/known.ts';
import { type AcceptedFaults, acceptedFaultsOf, type FaultSet } from '../../../src/scenario/known.ts';
import { violationOf } from '../../support/results.ts';

const finding = violationOf('persisted/lost');
const entryOf = (faults: AcceptedFaults) => ({ finding: finding.key, faults, reason: 'x' });

it.each<[AcceptedFaults, FaultSet, boolean]>([
  ['any', [], true],
  ['any', ['deploys'], true],
  [['power-loss'], [], false],
  [['power-loss'], ['deploys'], false],
  [['power-loss'], ['network', 'power-loss'], true],
  [['crashes', 'network+power-loss'], ['crashes'], true],
  [['crashes', 'network+power-loss'], ['power-loss'], false],
  [['crashes', 'power-loss+network'], ['network', 'power-loss', 'clocks'], true],
  [['power-loss'], ['posix-power-loss'], true],
  [['posix-power-loss'], ['power-loss'], false],
])('an entry for %j waives a finding after %j: %s', (accepted, faults, isWaived) => {
  expect(knownWaiver([entryOf(accepted)], { ...finding, faults }) !== null).toBe(isWaived);
});

it('names the first entry that has the key and a fitting set', () => {
  const known = [{ ...entryOf('any'), finding: { check: 'other' } }, entryOf(['clocks']), entryOf(['deploys'])];
  expect(knownWaiver(known, { ...finding, faults: ['deploys'] })).toEqual({ by: 'known', entry: 2 });
});

it('writes only the minimal sets', () => {
  const sets: FaultSet[] = [['disconnects', 'crashes'], ['crashes'], ['network', 'clocks'], ['crashes']];
  expect(acceptedFaultsOf(sets)).toEqual(['crashes', 'network+clocks']);
  expect(acceptedFaultsOf([...sets, []])).toBe('any');
});
