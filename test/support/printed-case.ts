import { expect } from 'vitest';
import { caseSchema, printCase } from '../../src/scenario/case-data.ts';
import { type Case, caseOf, type Scenario, withCase } from '../../src/scenario/index.ts';

/** The case as a failure file stores it and gives it back. */
export function throughJson(given: Case): Case {
  return caseSchema.parse(JSON.parse(JSON.stringify(printCase(given))));
}

export function expectCaseIsParsedBack(scenario: Scenario): void {
  const given = caseOf(scenario);
  const joined = (each: Case) => withCase(scenario, each, ['web', 'channel']);
  const withoutRegions = (each: Case) => ({ ...joined(each), network: { ...each.network, regions: [] } });
  expect(withoutRegions(throughJson(given))).toEqual(withoutRegions(given));
  expect(printCase(throughJson(given))).toEqual(printCase(given));
}
