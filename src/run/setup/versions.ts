/**
 * Joins a protocol and its next version to one system. The first version gives the name, the model, the guarantees and
 * the default sizes. A scenario may use the settings, mutants, commands and coverage points of either version.
 */
import { commandGroupsOf } from '../../contract/groups.ts';
import {
  type CommandSpec,
  commandName,
  InvalidTopologyError,
  type Protocol,
  type Setting,
} from '../../contract/index.ts';
import { locatedActions } from '../../scenario/actions.ts';
import type { Scenario } from '../../scenario/index.ts';
import { sortedEntries } from '../../scenario/values/fields.ts';
import type { Issue } from '../../scenario/values/units.ts';
import type { InstanceOptions, SimNodeSpec, SystemLayout, SystemUnderTest } from '../../simulator/index.ts';
import type { SystemTopology } from '../../simulator/system.ts';
import { SetupError } from './layout.ts';
import { settingsOf } from './simulator-config.ts';

export function withNextVersion(first: SystemUnderTest, next: SystemUnderTest): SystemUnderTest {
  const { heartbeats: _, ...ofFirst } = first;
  const heartbeats = first.heartbeats && next.heartbeats && union(first.heartbeats, next.heartbeats);
  const heartbeatsNeedTimers = [first, next].every(({ quiescence }) => quiescence?.heartbeatsNeedTimers === true);
  const properties = [...(first.properties ?? []), ...(next.properties ?? [])];
  return {
    ...ofFirst,
    ...(heartbeats && { heartbeats }),
    ...((first.commands ?? next.commands) && { commands: commandsOfBoth(first.commands, next.commands) }),
    nextVersion: next,
    isUpgradable: true,
    settings: settingsOfBoth(first.settings, next.settings),
    mutants: { ...next.mutants, ...first.mutants },
    // Only the next version's property can know the reports of both.
    properties: [...new Map(properties.map((property) => [property.name, property])).values()],
    sometimes: union(first.sometimes, next.sometimes),
    redundantFiles: union(first.redundantFiles, next.redundantFiles),
    hasFixedMembers: first.hasFixedMembers === true || next.hasFixedMembers === true,
    quiescence: first.quiescence && next.quiescence && { ...(heartbeats && { heartbeats }), heartbeatsNeedTimers },
    violationsAtLoad: [...(first.violationsAtLoad ?? []), ...(next.violationsAtLoad ?? [])],
    hasSources: first.hasSources === true || next.hasSources === true,
    sources: first.sources ?? next.sources,
    instantiate: (options) => withNextVersion(instanceOf(first, options), instanceOf(next, options)),
    layout: (topology) => layoutOfBoth(first, next, topology),
  };
}

function union(first: readonly string[] = [], next: readonly string[] = []): readonly string[] {
  return [...new Set([...first, ...next])];
}

/** A mutant changes each version that has it. */
function instanceOf(version: SystemUnderTest, { mutant, ...options }: InstanceOptions): SystemUnderTest {
  const hasMutant = mutant !== undefined && Object.hasOwn(version.mutants ?? {}, mutant);
  return version.instantiate({ mutant: hasMutant ? mutant : undefined, ...options });
}

/** One value serves both versions, so it must be within the bounds of both. Without such a value, the defaults stay. */
function settingsOfBoth(first: Protocol['settings'] = {}, next: Protocol['settings'] = {}): Record<string, Setting> {
  const overlapOf = (one: Pick<Setting, 'min' | 'max'>, other: Pick<Setting, 'min' | 'max'>) => {
    const bounds = { min: Math.max(one.min, other.min), max: Math.min(one.max, other.max) };
    return bounds.min <= bounds.max ? bounds : undefined;
  };
  const entries = sortedEntries({ ...next, ...first }).flatMap(([name, setting]) => {
    const other = next[name] ?? setting;
    const bounds = overlapOf(setting, other);
    const undrawn = { min: setting.default, max: setting.default };
    const chaos = overlapOf(setting.chaos ?? setting, other.chaos ?? other) ?? undrawn;
    return bounds ? [[name, { ...setting, ...bounds, chaos }] as const] : [];
  });
  return Object.fromEntries(entries);
}

/** The search does not know which version a node runs, so a command that one version lacks keeps only its name. */
function commandsOfBoth(first: Protocol['commands'] = {}, next: Protocol['commands'] = {}) {
  const entries = commandGroupsOf({ ...first, ...next }).map((group) => {
    const ofFirst = first[group] ?? [];
    const ofNext = (next[group] ?? []).filter((command) => typeof command !== 'string').map(commandName);
    const specs = ofFirst.filter((command) => typeof command !== 'string');
    const pairsOf = ({ name }: CommandSpec) => specs.filter((spec) => [spec.name, spec.followedBy].includes(name));
    const isInNext = ({ name, followedBy = name }: CommandSpec) => ofNext.includes(name) && ofNext.includes(followedBy);
    const shared = specs.filter((spec) => pairsOf(spec).every(isInNext));
    const names = union(ofFirst.map(commandName), next[group]?.map(commandName));
    return [group, names.map((name) => shared.find((spec) => spec.name === name) ?? name)] as const;
  });
  return Object.fromEntries(entries);
}

function layoutOfBoth(first: SystemUnderTest, next: SystemUnderTest, given: SystemTopology): SystemLayout {
  const { statedSettings = given.settings, ...topology } = given;
  const layoutOf = (version: SystemUnderTest) =>
    version.layout({ ...topology, settings: settingsOf(version, statedSettings) });
  const layout = layoutOf(first);
  const nextVersion = blamingNextVersion(() => layoutOf(next));
  checkSameNodes(layout.nodes, nextVersion.nodes);
  return { ...layout, nextVersion };
}

/** The caller puts the name of the first version before the message. */
function blamingNextVersion(layOut: () => SystemLayout): SystemLayout {
  try {
    return layOut();
  } catch (error) {
    if (error instanceof InvalidTopologyError) throw new InvalidTopologyError(`in its next version, ${error.message}`);
    throw error instanceof SetupError ? new SetupError(`has a next version that ${error.message}`, ['upgrade']) : error;
  }
}

const nodeKeys = ['role', 'tier', 'shard', 'isReliable', 'isFixedLeader', 'isPeer'] as const;

/** @throws SetupError unless the nodes differ only in their code. */
function checkSameNodes(first: readonly SimNodeSpec[], next: readonly SimNodeSpec[]): void {
  for (let index = 0; index < Math.max(first.length, next.length); index++) {
    const difference = differenceOfNodes(index + 1, first[index], next[index]);
    if (difference === undefined) continue;
    const remedy = 'Let both versions list the same nodes in the same order; a node may be idle in one of them';
    throw new SetupError(`has other nodes than its next version: ${difference}. ${remedy}`, ['upgrade']);
  }
}

function differenceOfNodes(id: number, first?: SimNodeSpec, next?: SimNodeSpec): string | undefined {
  if (first === undefined || next === undefined || first.name !== next.name)
    return `node ${id} is ${first?.name ?? 'missing'} in the first, and ${next?.name ?? 'missing'} in the next`;
  const key = nodeKeys.find((each) => (first[each] ?? false) !== (next[each] ?? false));
  return (
    key &&
    `the \`${key}\` of ${first.name} is ${first[key] ?? 'unset'} in the first, and ${next[key] ?? 'unset'} in the next`
  );
}

/** The checker reads the reports of all nodes by one rule, whichever version they run. */
export function findDifferenceOfVersions(first: Protocol, next: Protocol): Issue | undefined {
  const textsOf = ({ tiers = {}, observes = [], positions = 'consecutive', codec }: Protocol) => ({
    tiers: `the tiers [${Object.keys(tiers).sort().join(', ')}]`,
    observes: `\`observes: [${union(observes).toSorted().join(', ')}]\``,
    positions: `${positions} positions`,
    codec: codec === undefined ? 'no codec' : 'a codec',
  });
  const ofFirst = textsOf(first);
  const ofNext = textsOf(next);
  const key = (['tiers', 'observes', 'positions', 'codec'] as const).find((each) => ofFirst[each] !== ofNext[each]);
  if (key !== undefined) {
    const remedy = key === 'codec' ? 'give both versions a codec, or neither' : `declare the same \`${key}\` in both`;
    return { problem: `the next version has ${ofNext[key]}, but the first has ${ofFirst[key]}`, remedy };
  }
  if (first.diskReader === undefined || next.diskReader !== undefined) return undefined;
  const remedy = 'give it one that reads the files of both versions';
  return { problem: 'the next version has no `diskReader`, but the first has one', remedy };
}

/** @throws SetupError if a fault upgrades a protocol that has no next version. */
export function checkUpgrades(scenario: Scenario, { name, isUpgradable }: SystemUnderTest): void {
  if (isUpgradable) return;
  for (const [{ verb }, path] of locatedActions(scenario, 'faults')) {
    if (verb !== 'upgrade') continue;
    const remedy = 'Add `upgrade: ./next-version.ts` beside `protocol`; to restart the same version, use `crash`';
    throw new SetupError(`${name} has no next version. ${remedy}`, [...path, verb]);
  }
}
