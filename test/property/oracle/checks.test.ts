/** Every check of the properties is needed: for each there is a history that only this check rejects. */
import { describe, expect, it } from 'vitest';
import { commonProperties } from '../../../src/checker/index.ts';
import type { PropertyFactory } from '../../../src/contract/index.ts';
import { runs } from '../runs.ts';
import { cases, sample } from './cases.ts';
import { checkHistory } from './check-history.ts';
import type { History } from './facts.ts';
import { unreachableChecks } from './unreachable-checks.ts';

const checks = commonProperties.flatMap((factory) => Object.keys(factory.checks).map((check) => ({ factory, check })));
const reachable = checks.filter(({ factory, check }) => !unreachableChecks.has(`${factory.name}/${check}`));

/** By check, a history to which its property objects by this check alone. */
const historyByCheck = new Map<string, History>();

let checkedCount = 0;
for (const { history } of sample(cases, 6000)) {
  if (historyByCheck.size >= reachable.length && checkedCount >= runs(6000, 600)) break;
  checkedCount++;
  const { violations } = checkHistory(history, commonProperties);
  for (const { name } of commonProperties) {
    const [check, ...others] = new Set(
      violations.filter(({ property }) => property === name).map((each) => each.check),
    );
    if (check === undefined || others.length > 0 || historyByCheck.has(`${name}/${check}`)) continue;
    historyByCheck.set(`${name}/${check}`, history);
  }
}

describe('a history is rejected only because of', () => {
  it.each(reachable.map((each) => ({ ...each, name: `${each.factory.name}/${each.check}` })))('$name', (each) => {
    const history = historyByCheck.get(each.name);
    expect(history, `no history of the corpus is about ${each.name} alone`).toBeDefined();
    if (history === undefined) return;
    expect(checkHistory(history, [each.factory]).hasViolation).toBe(true);
    expect(checkHistory(history, [without(each.factory, each.check)]).hasViolation).toBe(false);
  });

  it('the list of unreachable checks is exact', () => {
    const names = checks.map(({ factory, check }) => `${factory.name}/${check}`);
    expect([...unreachableChecks.keys()].filter((name) => !names.includes(name))).toEqual([]);
    expect([...unreachableChecks.keys()].filter((name) => historyByCheck.has(name))).toEqual([]);
  });
});

/** The property without this check. */
function without(factory: PropertyFactory, ignored: string): PropertyFactory {
  return {
    ...factory,
    create: (context) =>
      factory.create({
        ...context,
        reportViolation(check, finding) {
          if (check !== ignored) context.reportViolation(check, finding);
        },
      }),
  };
}
