/** The message checker against random histories, under every valid combination of guarantees. */
import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../../../src/checker/index.ts';
import type { Guarantees } from '../../../../src/contract/index.ts';
import { runs } from '../../runs.ts';
import { Choices } from '../choices.ts';
import { anomalies, plant } from './anomalies.ts';
import { combinations, deliveriesOf, verdictOf, withAnomalies } from './histories.ts';
import { asLists } from './lists.ts';
import { expectedFindings, expectedUncertain } from './oracle.ts';
import { calmMessages, System } from './system.ts';
import { viewOf } from './view.ts';

type Findings = ReturnType<typeof expectedFindings>;

function* histories(guarantees: Guarantees, count: number) {
  for (let seed = 0; seed < count; seed++) {
    const hash = createHash('shake128', { outputLength: 1_024 }).update(JSON.stringify([guarantees, seed]));
    const choices = new Choices(hash.digest());
    yield { seed, choices, events: new System(guarantees, choices).run() };
  }
}

function check(events: readonly HistoryEvent[], guarantees: Guarantees, isFinished = true): Findings {
  const { findings } = verdictOf(events, guarantees, { isFinished });
  const idsOf = (wanted: string) =>
    findings.flatMap(({ kind, affectedMessageIds = [] }) => (kind === wanted ? affectedMessageIds : []));
  return Object.fromEntries(findings.map(({ kind }) => [kind, [...new Set(idsOf(kind!))].sort()]));
}

/**
 * Any message of an inversion may count as the displaced one, so the checker's choice is taken if the oracle allows it.
 * A displaced message is not also late.
 */
function withDisplaced(expected: Findings, { 'out-of-order': displaced }: Findings): Findings {
  const { 'out-of-order': inverted, late = [], ...others } = expected;
  if (inverted === undefined) return expected;
  if (!displaced?.every((id) => inverted.includes(id))) return expected;
  const onlyLate = late.filter((id) => !displaced.includes(id));
  return { ...others, 'out-of-order': displaced, ...(onlyLate.length > 0 && { late: onlyLate }) };
}

it('knows 57 valid combinations', () => {
  expect(combinations).toHaveLength(57);
});

describe.each(combinations)('$delivery, order $order, to $to, persisted $persisted', (guarantees) => {
  it('never accuses a correct system, at its end or before', () => {
    for (const { seed, events, choices } of histories(guarantees, runs(150, 30))) {
      expect(check(events, guarantees), `seed ${seed}`).toEqual({});
      expect(check(events.slice(0, choices.below(events.length)), guarantees, false), `seed ${seed}`).toEqual({});
    }
  });

  if (guarantees.to !== 'one')
    it('judges lists like the deliveries that they show', () => {
      // This system replays nothing to a subscriber that restarts.
      const claimed: Guarantees = guarantees.to === 'subscribed' ? { ...guarantees, history: 'none' } : guarantees;
      for (const { seed, events, choices } of histories(guarantees, runs(40, 6))) {
        expect(check(asLists(events, 1 + choices.below(8)), claimed), `seed ${seed}`).toEqual({});
        expect(check(asLists(events), claimed), `seed ${seed}`).toEqual({});
        const target = deliveriesOf(events).find(({ message, node }) => message === calmMessages[1] && node !== 1)!;
        for (const [name, { kind }] of Object.entries(anomalies)) {
          const kinds = Object.keys(check(asLists(plant(name, events, target)), claimed));
          expect(kinds.join(), `${name}, seed ${seed}`).toBe(kind(guarantees, events) ?? '');
        }
      }
    });

  it('gives one finding for one anomaly, or none if it is allowed', () => {
    for (const { seed, events } of histories(guarantees, runs(30, 3))) {
      const target = deliveriesOf(events).find(
        ({ message, node }) => message === calmMessages[1] && (node !== 1 || guarantees.to === 'one'),
      )!;
      for (const [name, { kind }] of Object.entries(anomalies)) {
        const kinds = Object.keys(check(plant(name, events, target), guarantees));
        expect(kinds.join(), `${name}, seed ${seed}`).toBe(kind(guarantees, events) ?? '');
      }
    }
  });

  it('agrees with the oracle on kinds and messages', () => {
    const [seen, possible] = [new Set<string>(), new Set<string | undefined>()];
    for (const { seed, choices, events: correct } of histories(guarantees, runs(500, 120))) {
      const events = withAnomalies(correct, choices, 1 + choices.below(2));
      const found = check(events, guarantees);
      expect(found, `seed ${seed}`).toEqual(withDisplaced(expectedFindings(viewOf(events, guarantees)), found));
      for (const kind of Object.keys(found)) seen.add(kind);
      for (const { kind } of Object.values(anomalies)) possible.add(kind(guarantees, correct));
    }
    possible.delete(undefined);
    expect(seen).toEqual(possible);
  });

  it('counts the missing messages whose outcome is unknown', () => {
    for (const { seed, choices, events: correct } of histories(guarantees, runs(200, 60))) {
      const events = plant('skip', correct, choices.pick(deliveriesOf(correct))!);
      const { exempted } = verdictOf(events, guarantees).counts;
      const countOf = (wanted: string) =>
        exempted.reduce((sum, { reason, count }) => sum + (reason === wanted ? count : 0), 0);
      const counted = { undecided: countOf('echo'), tolerated: countOf('unacknowledged') };
      expect(counted, `seed ${seed}`).toEqual(expectedUncertain(viewOf(events, guarantees)));
    }
  });
});
