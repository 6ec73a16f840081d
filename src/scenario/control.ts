/**
 * Builds the scenario of a control run: a rerun that injects only some fault classes. Disabled fault rules and tests
 * are marked as skipped instead of being removed, so that the remaining ones keep their names, random decisions and
 * message ids.
 */
import { type FaultClass, type FaultRule, faultClasses } from '../faults/index.ts';
import { startupTest } from '../values/timing.ts';
import { classOfFault, randomFaultRates } from './fault-catalogue.ts';
import type { LinkPlan, PhasePlan, Scenario } from './types.ts';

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

export function isKept(faultClass: FaultClass | undefined, kept: readonly FaultClass[]): boolean {
  return faultClass === undefined || kept.includes(faultClass);
}

/**
 * Returns the scenario with only the `kept` fault classes. The final crash of all servers always stays, because some
 * damage from other faults shows only when the history is read after that crash.
 */
export function controlScenarioOf(
  scenario: Scenario,
  kept: readonly FaultClass[],
  skippedTests: readonly string[],
): Scenario {
  const { network, disk, heal } = scenario;
  const faults = scenario.faults.map((rule) => (isKept(classOfRule(rule), kept) ? rule : { ...rule, isSkipped: true }));
  const soundLinks = {
    'client-server': soundLinkOf(network['client-server']),
    'gateway-replica': soundLinkOf(network['gateway-replica']),
    'server-server': soundLinkOf(network['server-server']),
  };
  return {
    ...scenario,
    skippedTests,
    faults,
    operations: scenario.operations.filter(({ operation }) => isKept(classOfOperation(operation), kept)),
    phases: scenario.phases.map((phase) => controlPhaseOf(phase, scenario, kept)),
    network: kept.includes('network') ? network : { ...network, ...soundLinks },
    disk: kept.includes('disk-errors') ? disk : { ...disk, failReadPpm: 0, failWritePpm: 0, failSyncPpm: 0, liePpm: 0 },
    clocks: kept.includes('clocks') ? scenario.clocks : { skewUs: 0, driftPpm: 0 },
    heal: kept.includes('crashes') ? heal : { ...heal, mode: 'all' },
  };
}

function soundLinkOf({ latency }: LinkPlan): LinkPlan {
  return { latency, lossPpm: 0, duplicatePpm: 0, reorderPpm: 0, stragglePpm: 0, corruptPpm: 0, bandwidth: undefined };
}

/**
 * A test phase may wait for a reconnect that only a disabled fault would cause. So remove that wait, or give it a
 * timeout.
 */
function controlPhaseOf(phase: PhasePlan, scenario: Scenario, kept: readonly FaultClass[]): PhasePlan {
  if (typeof phase.until !== 'object') return phase;
  const planned = [...plannedClassesOf(scenario), ...plannedClassesOf(scenario, phase.test)];
  const remaining = planned.filter((faultClass) => kept.includes(faultClass));
  if (remaining.length === planned.length) return phase;
  if (remaining.length === 0) return { ...phase, until: undefined };
  return { ...phase, patienceUs: phase.patienceUs ?? scenario.heal.withinUs };
}
