/** Removes the lines of a scenario that a failure does not need, so that its file shows what matters. */
import { ruleIdsOf } from '../../faults/index.ts';
import { type PreparedScenario, prepareWith } from '../../scenario/loader/prepare.ts';
import { type FaultId, ruleName } from '../../simulator/random/index.ts';
import type { Shrinker } from './shrinker.ts';

/**
 * The failure's schedule lists all operations. Those of the scenario would only keep their nodes and rooms in the
 * cluster.
 */
export function dropScriptedOperations(shrinker: Shrinker): void {
  const { operations, ...data } = shrinker.failing.prepared.data;
  if (operations !== undefined) tryData(shrinker, data);
}

/** Removes fault rules that inject nothing, and returns settings, links, disks and clocks to their defaults. */
export function dropUnusedLines(shrinker: Shrinker): void {
  dropUnusedRules(shrinker);
  for (const name of ['at-least', 'settings', 'network', 'disk', 'clocks']) {
    const { [name]: section, ...rest } = shrinker.failing.prepared.data;
    if (section === undefined || tryData(shrinker, rest)) continue;
    // Backwards, because a key may need the one before it: `straggle-delay` needs `straggle`.
    for (const key of Object.keys(section ?? {}).reverse()) {
      const { data } = shrinker.failing.prepared;
      const { [key]: _, ...others } = data[name] as PreparedScenario['data'];
      tryData(shrinker, { ...data, [name]: others });
    }
  }
}

/**
 * The schedule refers to a rule by its id, and removing a rule can change the ids of the others: `crash-leader/2`
 * becomes `crash-leader`.
 */
function dropUnusedRules(shrinker: Shrinker): void {
  const { prepared, schedule } = shrinker.failing;
  const { faults = [], overrides } = schedule;
  const rules = ruleIdsOf(prepared.scenario.faults).map(ruleName);
  const isUsed = (_: unknown, rule: number) => faults.some(({ fault }) => ruleName(fault) === rules[rule]);
  if (rules.every(isUsed)) return;
  const oldNames = rules.filter(isUsed);
  const newIds = ruleIdsOf(prepared.scenario.faults.filter(isUsed));
  const renamed = (fault: FaultId) => ({ ...newIds[oldNames.indexOf(ruleName(fault))]!, nth: fault.nth });
  tryData(
    shrinker,
    { ...prepared.data, faults: (prepared.data.faults as readonly unknown[]).filter(isUsed) },
    {
      ...schedule,
      faults: faults.map(({ fault, when }) => ({ fault: renamed(fault), when })),
      overrides: overrides.flatMap(({ decision, value }) => {
        if (!('fault' in decision)) return { decision, value };
        const isOfUsedRule = oldNames.includes(ruleName(decision.fault));
        return isOfUsedRule ? { decision: { ...decision, fault: renamed(decision.fault) }, value } : [];
      }),
    },
  );
}

/** Runs the scenario with this data, and keeps the change if the run still fails. */
function tryData(shrinker: Shrinker, data: PreparedScenario['data'], schedule = shrinker.failing.schedule): boolean {
  const prepared = prepareWith(shrinker.failing.prepared, data);
  return prepared !== undefined && shrinker.tryCandidate({ prepared, schedule });
}
