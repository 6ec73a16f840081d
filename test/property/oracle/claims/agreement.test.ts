/** The checker names exactly the claims that a random history of peers violates, under each combination of claims. */
import { describe, expect, it } from 'vitest';
import type { Guarantees } from '../../../../src/contract/index.ts';
import { runs } from '../../runs.ts';
import { combinations, histories, oneLogOf, start, verdictOf } from './histories.ts';
import { peers, type Step, violatedChecks } from './oracle.ts';

function asLists(steps: readonly Step[]): readonly object[] {
  return steps.map((step, index) => {
    if (step.event !== 'delivered') return step;
    const above = steps.slice(0, index).filter(({ event, node }) => event === 'delivered' && node === step.node);
    return { event: 'listed', node: step.node, keptAbove: above.length, messages: [step.message], fromStart: true };
  });
}

function checksOf(files: readonly (readonly object[])[], guarantees: Guarantees): readonly string[] {
  return [...new Set(verdictOf(files, guarantees).findings.map(({ check }) => check))].sort();
}

const textOf = (steps: readonly Step[]) =>
  steps.map(({ node, event, message }) => `${node} ${event} ${message}`).join('; ');

describe.each(combinations)('order $order, uniform $uniform', (guarantees) => {
  it('in one log', () => {
    const seen = new Set<string>();
    for (const steps of histories(guarantees)) {
      const expected = violatedChecks(steps, guarantees);
      expect(checksOf([oneLogOf(steps)], guarantees), textOf(steps)).toEqual(expected);
      for (const check of expected) seen.add(check);
    }
    // Validity and agreement are always claimed.
    expect(seen.size).toBe(2 + guarantees.order.length + Number(guarantees.uniform));
  });

  it('in lists, which may still fill any gap', () => {
    for (const steps of histories(guarantees, runs(200, 30)))
      expect(checksOf([[...start, ...asLists(steps)]], guarantees), textOf(steps)).toEqual(
        violatedChecks(steps, guarantees, false),
      );
  });

  it('in one log for each peer, for the orders that need no common clock', () => {
    const needsNoClock = (check: string) => check.endsWith('-order');
    for (const steps of histories(guarantees, runs(200, 30))) {
      const files = peers.map((peer) => oneLogOf(steps).filter(({ node }) => node === peer));
      const found = checksOf(files, guarantees);
      expect(found).not.toContain('real-time');
      expect(found.filter(needsNoClock), textOf(steps)).toEqual(
        violatedChecks(steps, guarantees, false).filter(needsNoClock),
      );
    }
  });
});
