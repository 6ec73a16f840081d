/**
 * Adapts a test script to another version of the system, whose programs may have different names or instance counts.
 * This is needed to replay a failure file after a program was renamed.
 */
import { faultSchema } from './faults/index.ts';
import type { ProgramPlan } from './programs.ts';
import { targetsOf } from './rule-targets.ts';
import type { Path } from './source.ts';
import { sortedKeys } from './values/fields.ts';

type Data = Readonly<Record<string, unknown>>;

/** Maps program and node names in one version of the system to those in another. Unchanged names have no entry. */
export interface Renames {
  readonly programs: ReadonlyMap<string, string>;
  /** Instances correspond by their number. An instance without a counterpart has no entry. */
  readonly nodes: ReadonlyMap<string, string>;
}

export type ProgramPair = readonly [from: ProgramPlan, to: ProgramPlan];

/**
 * Pairs the programs of two versions by name. If exactly one server is left unpaired in each version, it is taken to be
 * renamed. The same goes for client programs.
 */
export function matchPrograms(from: readonly ProgramPlan[], to: readonly ProgramPlan[]): readonly ProgramPair[] {
  return from.flatMap((program): ProgramPair[] => {
    const namesake = to.find(({ name }) => name === program.name);
    if (namesake !== undefined) return [[program, namesake]];
    const leftovers = (side: readonly ProgramPlan[], other: readonly ProgramPlan[]) =>
      side.filter(({ name, role }) => role === program.role && !other.some((each) => each.name === name));
    const added = leftovers(to, from);
    const isRename = added.length === 1 && leftovers(from, to).length === 1;
    return isRename ? added.map((renamed) => [program, renamed]) : [];
  });
}

export function renamesOf(pairs: readonly ProgramPair[]): Renames {
  const programs = new Map<string, string>();
  const nodes = new Map<string, string>();
  for (const [from, to] of pairs) {
    if (from.name !== to.name) programs.set(from.name, to.name);
    for (const list of ['nodes', 'clients'] as const) {
      for (const [index, name] of from[list].entries()) {
        const counterpart = to[list][index] ?? name;
        if (counterpart !== name) nodes.set(name, counterpart);
      }
    }
  }
  return { programs, nodes };
}

/** The places in a scenario that hold a node's name. `*` matches every entry of a list or mapping. */
const pathsOfNodes: readonly Path[] = [
  ...['client', 'connect', 'disconnect', 'kick', 'node'].map((key) => ['operations', '*', key]),
  ['phases', '*', 'until', 'reconnected', '*'],
  ['topology', 'members', '*'],
  ['topology', 'rooms', '*', 'members', '*'],
];

/** The places in a scenario where a program's name stands for all its instances. */
const pathsOfGroups: readonly Path[] = [
  ['workload', 'senders', '*'],
  ['network', 'regions', '*', 'nodes', '*'],
  ['model', 'lost', 'of', '*'],
  ['model', 'lost', '*', 'of', '*'],
];

/** Separates the two ends of a node range, as in `web1..web3`. */
const rangeSeparator = '..';

/**
 * Returns a copy of a scenario's data in which references to programs and nodes use the new names. The sections
 * `programs` and `known` and the test names are unchanged. The data need not be valid.
 */
export function renameInScript(data: Data, pairs: readonly ProgramPair[]): Data {
  const { programs, nodes } = renamesOf(pairs);
  const renameNode = (name: string) => nodes.get(name) ?? programs.get(name) ?? name;
  const renameGroup = (name: string) =>
    pairs.some(([from]) => from.name === name)
      ? (programs.get(name) ?? name)
      : name.split(rangeSeparator).map(renameNode).join(rangeSeparator);
  // Copy through JSON, because `structuredClone` would keep values shared by YAML aliases, and they would be renamed
  // twice.
  const copy = JSON.parse(JSON.stringify(data));
  for (const path of [...pathsOfNodes, ...pathsOfTargets(data)]) replaceTexts(copy, path, renameNode);
  for (const path of pathsOfGroups) replaceTexts(copy, path, renameGroup);
  return copy;
}

/** Returns the paths of all fault targets. A target may be a name or a list of names, so both forms are included. */
function pathsOfTargets({ faults }: Data): readonly Path[] {
  return (Array.isArray(faults) ? faults : []).flatMap((entry, index) => {
    const rule = faultSchema.safeParse(entry).data;
    const paths = rule === undefined ? [] : targetsOf(rule).map(([, keyPath]) => ['faults', index, ...keyPath]);
    return paths.flatMap((path) => [path, [...path, '*']]);
  });
}

function replaceTexts(parent: unknown, [step, ...rest]: Path, replace: (text: string) => string): void {
  if (typeof parent !== 'object' || parent === null || step === undefined) return;
  for (const key of step === '*' ? sortedKeys(parent) : [step]) {
    const value: unknown = Reflect.get(parent, key);
    if (rest.length === 0 && typeof value === 'string') Reflect.set(parent, key, replace(value));
    else replaceTexts(value, rest, replace);
  }
}
