/**
 * Removes the lines of a scenario that a failure does not need, so that its file shows what matters. `shrinker.failing`
 * is the smallest failing run so far. Its `prepared` is the loaded scenario, whose `data` is the parsed YAML.
 */
import { ruleLabels } from '../../faults/index.ts';
import { type PreparedScenario, prepareWith } from '../../scenario/loader/prepare.ts';
import type { Shrinker } from './shrinker.ts';

/**
 * The failure's schedule (its faults, operations and random choices) lists all operations. Those of the scenario would
 * only keep their nodes and rooms in the cluster.
 */
export function dropScriptedOperations(shrinker: Shrinker): void {
  const { operations, ...data } = shrinker.failing.prepared.data;
  if (operations !== undefined) tryData(shrinker, data);
}

/** Removes fault rules that inject nothing, and returns settings, links, disks and clocks to their defaults. */
export function dropUnusedLines(shrinker: Shrinker): void {
  dropUnusedRules(shrinker);
  // `atLeast` demands minimum numbers of faults.
  for (const name of ['atLeast', 'settings', 'network', 'disk', 'clocks']) {
    const { [name]: section, ...rest } = shrinker.failing.prepared.data;
    if (section === undefined || tryData(shrinker, rest)) continue;
    // Backwards, because a key may need the one before it: `straggler` (the delay of late duplicate packets) needs
    // `straggle` (their rate).
    for (const key of Object.keys(section ?? {}).reverse()) {
      const { data } = shrinker.failing.prepared;
      const { [key]: _, ...others } = data[name] as PreparedScenario['data'];
      tryData(shrinker, { ...data, [name]: others });
    }
  }
}

/**
 * A rule is one entry under `faults` in the scenario. The schedule refers to it by a label: `crash-leader #3` is the
 * third fault of the rule `crash-leader`. Removing a rule can change the labels of the others: `crash-leader/2` becomes
 * `crash-leader`.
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
      // An override fixes the value of a random choice. `decision` is the id of that choice, and may contain a label.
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
