/** Matches known findings with situations, and takes their situations out of a protocol's random run. */
import { catalogue, classOfFault } from '../scenario/fault-catalogue.ts';
import type { FaultClass, KnownFinding } from '../scenario/index.ts';
import { isStated } from './input.ts';
import type { PlanEntry } from './plan.ts';
import type { ScenarioFragment } from './random-stream.ts';
import { families } from './situations/index.ts';

/** Whether the entry is about the situations of this cell of the table, whatever their finding. */
export function isAbout(known: KnownFinding, { kind, program }: Pick<PlanEntry, 'kind' | 'program'>): boolean {
  const isOfKind = known.class === undefined ? known.situation === kind : classesOfKind(kind).includes(known.class);
  return isOfKind && (known.program === undefined || known.program === program);
}

export function classesOfKind(kind: string | undefined): readonly FaultClass[] {
  return families.flat().find(({ name }) => name === kind)?.classes ?? [];
}

/**
 * The random runs of a protocol have no situations, so only an entry for a whole class applies to them. This removes
 * the drawn faults of these classes, and keeps the `stated` ones.
 */
export function withoutClasses(
  data: ScenarioFragment,
  stated: ScenarioFragment,
  entries: readonly KnownFinding[],
): ScenarioFragment {
  const classes = entries.flatMap((known) => (known.program === undefined ? (known.class ?? []) : []));
  const isRemoved = (fault: string) => classes.some((name) => name === classOfFault(fault));
  const statedRules = (stated.faults as readonly unknown[] | undefined)?.length ?? 0;
  const result = { ...data };
  if (Array.isArray(data.faults))
    result.faults = data.faults.filter((rule, index) => index < statedRules || !Object.keys(rule).some(isRemoved));
  for (const path of catalogue.flatMap(({ name, keys = [] }) => (isRemoved(name) ? keys : []))) {
    const [section = '', key = ''] = path.split('.');
    const { [key]: drawn, ...others } = (result[section] ?? {}) as ScenarioFragment;
    if (drawn !== undefined && !isStated(stated, section, key)) result[section] = others;
  }
  return result;
}
