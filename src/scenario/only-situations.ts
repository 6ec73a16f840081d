import { isMapping } from '../values/fields.ts';

type Data = Readonly<Record<string, unknown>>;

/**
 * The data of a valid scenario without its other situations. Operations and faults outside of situations stay.
 *
 * In a run of the plan, only the first situation begins with messages that connect the clients. `Plan.scenarioOf` adds
 * them to any situation, and this function does not.
 */
export function onlySituations(data: Data, names: readonly string[]): Data {
  const listOf = (key: string): readonly unknown[] => (Array.isArray(data[key]) ? data[key] : []);
  const dropped = listOf('situations').filter((situation) => names.every((name) => name !== situation));
  const keptOf = (key: string) =>
    listOf(key).filter((entry) => !(isMapping(entry) && 'in' in entry && dropped.includes(entry.in)));
  return {
    ...data,
    situations: listOf('situations').filter((situation) => !dropped.includes(situation)),
    phases: keptOf('phases'),
    operations: keptOf('operations'),
    faults: keptOf('faults'),
  };
}
