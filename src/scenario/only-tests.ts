import { isMapping } from '../values/fields.ts';

type Data = Readonly<Record<string, unknown>>;

/**
 * The data of a valid scenario without its other tests. Operations and faults outside of tests stay.
 *
 * In a run of the plan, only the first test begins with messages that connect the clients. `Plan.scenarioOf` adds
 * them to any test, and this function does not.
 */
export function onlyTests(data: Data, names: readonly string[]): Data {
  const listOf = (key: string): readonly unknown[] => (Array.isArray(data[key]) ? data[key] : []);
  const dropped = listOf('tests').filter((test) => names.every((name) => name !== test));
  const keptOf = (key: string) =>
    listOf(key).filter((entry) => !(isMapping(entry) && 'in' in entry && dropped.includes(entry.in)));
  return {
    ...data,
    tests: listOf('tests').filter((test) => !dropped.includes(test)),
    phases: keptOf('phases'),
    operations: keptOf('operations'),
    faults: keptOf('faults'),
  };
}
