/** As digests.test.ts does for the other faults of the catalogue. */
import { expect, it } from 'vitest';
import { simulate } from '../../src/api/index.ts';
import { catalogue } from '../../src/scenario/fault-catalogue.ts';
import { shippedFile } from '../support/shipped.ts';
import { describeLinux } from './compare.ts';

describeLinux('the faults of a page', ['chromium'], () => {
  it('happen in the scenario that the catalogue names', () => {
    const entries = catalogue.filter(({ chaosClass }) => chaosClass === 'tabs');
    const { verdict, faults } = simulate(shippedFile(entries[0]!.scenario));
    expect(verdict).toBe('held');
    expect([...faults.keys()].sort()).toEqual(entries.map(({ name }) => name).sort());
  });
});
