/** The fault classes of the rules and operations of a scenario. */
import { type FaultClass, type FaultRule, faultClasses } from '../faults/index.ts';
import { startupTest } from '../values/timing.ts';
import { classOfFault, randomFaultRates } from './fault-catalogue.ts';
import type { Scenario } from './types.ts';

function classOfRule(rule: FaultRule): FaultClass | undefined {
  const isPosix = 'file-system' in rule && rule['file-system'] === 'posix';
  return classOfFault(isPosix ? 'posix-power-loss' : rule.verb);
}

/**
 * Returns the fault class of a scripted operation, or undefined if it is not a fault. An administrative command counts
 * as a deploy.
 */
export function classOfOperation({ kind }: { readonly kind: string }): FaultClass | undefined {
  if (kind === 'disconnect' || kind === 'connect') return 'disconnects';
  return kind === 'command' ? 'deploys' : undefined;
}

/** Removes duplicates, and sorts the fault classes from mildest to harshest. */
export function distinctClasses(classes: readonly (FaultClass | undefined)[]): readonly FaultClass[] {
  return faultClasses.filter((faultClass) => classes.includes(faultClass));
}

export function hasWrongClocks({ clocks }: Scenario): boolean {
  return clocks.skewUs > 0 || clocks.driftPpm > 0;
}

/**
 * Returns the fault classes that the scenario schedules in `test`. Without `test`, returns the classes that are not
 * tied to any test.
 */
export function plannedClassesOf(scenario: Scenario, test?: string): readonly FaultClass[] {
  const rules = scenario.faults.filter((rule) => testOfRule(rule, scenario) === test);
  const operations = scenario.operations.filter((planned) => planned.test === test);
  const listed = [...rules.map(classOfRule), ...operations.map(({ operation }) => classOfOperation(operation))];
  if (test !== undefined) return distinctClasses(listed);
  return distinctClasses([
    ...listed,
    ...randomFaultRates(scenario).map(([name, ppm]) => (ppm > 0 ? classOfFault(name) : undefined)),
    hasWrongClocks(scenario) ? 'clocks' : undefined,
    scenario.heal.mode === 'quorum' ? 'crashes' : undefined,
  ]);
}

function testOfRule({ test }: FaultRule, { tests }: Scenario): string | undefined {
  return test === startupTest ? tests[0] : test;
}
