/** Lists the tests in which the base halts, and the change does not. */
import { groupBy } from '../../base/lists.ts';
import type { FixedHalt } from '../../judge/comparison.ts';
import { isHalted } from '../../judge/index.ts';
import type { ExplorationResults } from '../results.ts';

/** A worker sees only a few seeds. So a halt is not listed if any run of the search halts in the same test. */
export function fixedHaltsOf({ suites, runs }: ExplorationResults): (FixedHalt & { readonly scenario: string })[] {
  return suites.flatMap(({ name }, suite) => {
    const results = runs.filter((ran) => ran.suite === suite).map(({ result }) => result);
    const stillHalting = new Set(results.filter(isHalted).map(({ tests }) => tests.at(-1)?.name ?? null));
    const halts = results.flatMap(({ base }) => base?.fixedHalts ?? []).filter(({ test }) => !stillHalting.has(test));
    return groupBy(halts, ({ test }) => test).map(([halt]) => ({ scenario: name, ...halt }));
  });
}
