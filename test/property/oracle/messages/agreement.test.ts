/** The message checker against random histories, under every valid combination of guarantees. */
import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../../../src/checker/index.ts';
import type { Guarantees } from '../../../../src/contract/index.ts';
import { runs } from '../../runs.ts';
import { anomalies, plant } from './anomalies.ts';
import { combinations, correctHistories, damagedHistories, deliveriesOf, verdictOf } from './histories.ts';
import { asLists } from './lists.ts';
import { expectedOf } from './oracle.ts';
import { calmMessages } from './system.ts';

function kindsIn(events: readonly HistoryEvent[], guarantees: Guarantees, isFinished = true): string {
  return [...new Set(verdictOf(events, guarantees, { isFinished }).findings.map(({ kind }) => kind))].join();
}

it('knows 57 valid combinations', () => {
  expect(combinations).toHaveLength(57);
});

describe.each(combinations)('$delivery, order $order, to $to, persisted $persisted', (guarantees) => {
  it('never accuses a correct system, at its end or before', () => {
    for (const { seed, events, choices } of correctHistories(guarantees, runs(150, 30))) {
      expect(kindsIn(events, guarantees), `seed ${seed}`).toBe('');
      expect(kindsIn(events.slice(0, choices.below(events.length)), guarantees, false), `seed ${seed}`).toBe('');
    }
  });

  if (guarantees.to !== 'one')
    it('judges lists like the deliveries that they show', () => {
      // This system replays nothing to a subscriber that restarts.
      const claimed: Guarantees = guarantees.to === 'subscribed' ? { ...guarantees, history: 'none' } : guarantees;
      for (const { seed, events, choices } of correctHistories(guarantees, runs(40, 6))) {
        expect(kindsIn(asLists(events, 1 + choices.below(8)), claimed), `seed ${seed}`).toBe('');
        expect(kindsIn(asLists(events), claimed), `seed ${seed}`).toBe('');
        const target = deliveriesOf(events).find(({ message, node }) => message === calmMessages[1] && node !== 1)!;
        for (const [name, { kind }] of Object.entries(anomalies)) {
          const kinds = kindsIn(asLists(plant(name, events, target)), claimed);
          expect(kinds, `${name}, seed ${seed}`).toBe(kind(guarantees, events) ?? '');
        }
      }
    });

  it('gives one finding for one anomaly, or none if it is allowed', () => {
    for (const { seed, events } of correctHistories(guarantees, runs(30, 3))) {
      const target = deliveriesOf(events).find(
        ({ message, node }) => message === calmMessages[1] && (node !== 1 || guarantees.to === 'one'),
      )!;
      for (const [name, { kind }] of Object.entries(anomalies)) {
        const kinds = kindsIn(plant(name, events, target), guarantees);
        expect(kinds, `${name}, seed ${seed}`).toBe(kind(guarantees, events) ?? '');
      }
    }
  });

  it('agrees with the reference on findings and exemptions', () => {
    for (const { seed, events, setting } of damagedHistories(guarantees)) {
      const verdict = verdictOf(events, setting.guarantees, setting);
      expect(expectedOf(events, setting).differencesFrom(verdict), `seed ${seed}`).toEqual([]);
    }
  });
});
