import { isMapping } from './values/fields.ts';

type Data = Readonly<Record<string, unknown>>;

/**
 * Returns a valid scenario's data with only the named tests. Operations and faults that belong to no test are kept.
 *
 * In a generated scenario, only the first test begins with the messages that connect the clients. This function does
 * not add them to another test. Use `Plan.scenarioOf` for that.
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
