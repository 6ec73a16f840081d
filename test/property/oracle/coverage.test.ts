/** A rule of the message checker is compared with a reference only if one of the references' histories reaches it. */
import { expect, it } from 'vitest';
import { messageChecks } from '../../../src/checker/messages/checks.ts';
import { exemptionReasons } from '../../../src/checker/messages/reasons.ts';
import * as peers from './claims/histories.ts';
import type { Verdict } from './expected.ts';
import { combinations, damagedHistories, verdictOf } from './messages/histories.ts';
import * as percentiles from './percentiles/histories.ts';
import * as screens from './screens/histories.ts';
import * as separateLogs from './separate-logs/histories.ts';

/** The exemptions and checks that no history reaches, each with the reason. Extend the histories, and not this list. */
const unreached: Readonly<Record<string, string>> = {};

function* verdicts(): Iterable<Verdict> {
  for (const history of percentiles.histories()) yield percentiles.verdictOf(history);
  for (const events of separateLogs.histories()) yield separateLogs.verdictOf(events);
  for (const { events, guarantees } of screens.histories()) yield verdictOf(events, guarantees);
  for (const guarantees of peers.combinations)
    for (const steps of peers.histories(guarantees)) yield peers.verdictOf([peers.oneLogOf(steps)], guarantees);
  for (const guarantees of combinations)
    for (const { events, setting } of damagedHistories(guarantees))
      yield verdictOf(events, setting.guarantees, setting);
}

it('reaches each exemption and check, except those that are listed', () => {
  const rules = new Set([
    ...exemptionReasons.map((reason) => `exemption ${reason}`),
    ...Object.keys(messageChecks).map((check) => `check ${check}`),
  ]);
  for (const { findings, counts } of verdicts()) {
    for (const { check } of findings) rules.delete(`check ${check}`);
    // No reference judges the orders that a system does not claim.
    for (const { kind, reason } of counts.exempted) if (kind !== 'out-of-order') rules.delete(`exemption ${reason}`);
    if (rules.size === 0) break;
  }
  expect([...rules].sort()).toEqual(Object.keys(unreached).sort());
});
