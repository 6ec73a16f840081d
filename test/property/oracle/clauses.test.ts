/** Every clause of the properties is needed: for each there is a history that only this clause rejects. */
import { describe, expect, it } from 'vitest';
import { commonProperties } from '../../../src/checker/index.ts';
import type { PropertyFactory } from '../../../src/contract/index.ts';
import { runs } from '../runs.ts';
import { cases, sample } from './cases.ts';
import { checkHistory } from './check-history.ts';
import type { History } from './facts.ts';
import { unreachableClauses } from './unreachable-clauses.ts';

const clauses = commonProperties.flatMap((factory) =>
  Object.keys(factory.clauses).map((clause) => ({ factory, clause })),
);
const reachable = clauses.filter(({ factory, clause }) => !unreachableClauses.has(`${factory.name}/${clause}`));

/** By clause, a history to which its property objects by this clause alone. */
const historyByClause = new Map<string, History>();

let checkedCount = 0;
for (const { history } of sample(cases, 6000)) {
  if (historyByClause.size >= reachable.length && checkedCount >= runs(6000, 600)) break;
  checkedCount++;
  const { violations } = checkHistory(history, commonProperties);
  for (const { name } of commonProperties) {
    const [clause, ...others] = new Set(
      violations.filter(({ property }) => property === name).map((each) => each.clause),
    );
    if (clause === undefined || others.length > 0 || historyByClause.has(`${name}/${clause}`)) continue;
    historyByClause.set(`${name}/${clause}`, history);
  }
}

describe('a history is rejected only because of', () => {
  it.each(reachable.map((each) => ({ ...each, name: `${each.factory.name}/${each.clause}` })))('$name', (each) => {
    const history = historyByClause.get(each.name);
    expect(history, `no history of the corpus is about ${each.name} alone`).toBeDefined();
    if (history === undefined) return;
    expect(checkHistory(history, [each.factory]).hasViolation).toBe(true);
    expect(checkHistory(history, [without(each.factory, each.clause)]).hasViolation).toBe(false);
  });

  it('the list of unreachable clauses is exact', () => {
    const names = clauses.map(({ factory, clause }) => `${factory.name}/${clause}`);
    expect([...unreachableClauses.keys()].filter((name) => !names.includes(name))).toEqual([]);
    expect([...unreachableClauses.keys()].filter((name) => historyByClause.has(name))).toEqual([]);
  });
});

/** The property without this clause. */
function without(factory: PropertyFactory, ignored: string): PropertyFactory {
  return {
    ...factory,
    create: (context) =>
      factory.create({
        ...context,
        reportViolation(clause, finding) {
          if (clause !== ignored) context.reportViolation(clause, finding);
        },
      }),
  };
}
