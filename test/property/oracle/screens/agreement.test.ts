/** The message checker against random histories of lists, edits, deletions and removals. */
import { expect, it } from 'vitest';
import { verdictOf } from '../messages/histories.ts';
import { histories } from './histories.ts';
import { expectedOf } from './oracle.ts';

it('agrees with the reference on findings and exemptions', () => {
  for (const { seed, guarantees, events } of histories()) {
    const differences = expectedOf(events, guarantees).differencesFrom(verdictOf(events, guarantees));
    expect(differences, `seed ${seed}, order ${guarantees.order}, persisted ${guarantees.persisted}`).toEqual([]);
  }
});
