/** Removes the lines of a scenario that a failure does not need, so that its file shows what matters. */
import { ruleLabels } from '../../faults/index.ts';
import { type PreparedScenario, prepareWith } from '../../scenario/loader/prepare.ts';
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
 * The schedule refers to a rule by its label, and removing a rule can change the labels of the others: `crash-leader/2`
 * becomes `crash-leader`.
 */
function dropUnusedRules(shrinker: Shrinker): void {
  const { prepared, schedule } = shrinker.failing;
  const { faults = [], overrides } = schedule;
  const labels = ruleLabels(prepared.scenario.faults);
  const isUsed = (_: unknown, rule: number) => faults.some(({ fault }) => fault.startsWith(`${labels[rule]} #`));
  if (labels.every(isUsed)) return;
  const oldLabels = labels.filter(isUsed);
  const newLabels = ruleLabels(prepared.scenario.faults.filter(isUsed));
  const relabel = (label: string) => newLabels[oldLabels.indexOf(label)] ?? 'removed';
  tryData(
    shrinker,
    { ...prepared.data, faults: (prepared.data.faults as readonly unknown[]).filter(isUsed) },
    {
      ...schedule,
      faults: faults.map(({ fault, when }) => ({ fault: fault.replace(/^\S+/, relabel), when })),
      overrides: overrides.map(({ decision, value }) => ({
        decision: decision.replace(/(?<=^fault )\S+/, relabel),
        value,
      })),
    },
  );
}

/** Runs the scenario with this data, and keeps the change if the run still fails. */
function tryData(shrinker: Shrinker, data: PreparedScenario['data'], schedule = shrinker.failing.schedule): boolean {
  const prepared = prepareWith(shrinker.failing.prepared, data);
  return prepared !== undefined && shrinker.tryCandidate({ prepared, schedule });
}
