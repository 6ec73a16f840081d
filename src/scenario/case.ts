/**
 * A run is a system and a case. The system is the code under test, with its settings and topology. The case is all
 * else: the seed, the claims, the rooms with their members, the environment, the actions, and each size or setting that
 * was drawn or shrunk. A case is plain data, and names no file, command or variable.
 */
import { assert } from '../base/assert.ts';
import type { Override } from '../simulator/random/index.ts';
import { faultsOf, nameOfFault, type ScheduledFault } from './actions.ts';
import { highestNumberIn, type NumberedActions, withMessageNumbers } from './message-numbers.ts';
import { expandProgramsInRegions, resolveTargets } from './programs.ts';
import { resolveMembers, type StatedTopology } from './topology.ts';
import type { Scenario } from './types.ts';

/** The keys of a scenario that a run never takes from its case. */
type OwnKey =
  | 'name'
  | 'summary'
  | 'todo'
  | 'large'
  | 'compose'
  | 'programs'
  | 'protocol'
  | 'upgrade'
  | 'mutant'
  | 'statedTopology'
  | 'chaos'
  | 'known'
  | 'expect';

/** @internal */
export interface Case
  extends Omit<Scenario, OwnKey | 'seed' | 'topology' | 'settings'>,
    Pick<NumberedActions, 'lastMessageNumber'> {
  /** Fixed decisions about packets, disks, clocks and threads. A recorded fault has its own, in `choices`. */
  readonly pins: readonly Override[];
  /**
   * The rooms and their members, and the sizes that were drawn or shrunk. They replace the values of the scenario key
   * by key, and tier by tier.
   */
  readonly topology: Partial<StatedTopology>;
  /** Only the settings that were drawn or shrunk. */
  readonly settings: Scenario['settings'];
}

// The published types have only this second declaration, because the first one would bring in all schemas, and zod.
/** All inputs of a run except the system. Take it from a run or a failure, and pass it to `simulate`. */
export interface Case {
  /** The source of all decisions that are not pinned. Without a seed, they have their fault-free defaults. */
  readonly seed: string | undefined;
}

/** The case that the scenario states. It leaves the numbers of nodes and the settings to the system. */
export function caseOf(scenario: Scenario, seed = scenario.seed): Case {
  const { name, summary, todo, large, compose, programs, protocol, upgrade, mutant, ...others } = scenario;
  const { statedTopology, chaos, known, expect, ...stated } = others;
  const topology = roomsAndMembersOf(statedTopology);
  return withMessageNumbers({ ...stated, seed, pins: [], topology, settings: {}, lastMessageNumber: 0 });
}

/** The members of a room say who must get a message. That is a claim, so a case always has these keys of `topology`. */
export function roomsAndMembersOf({ rooms, members }: StatedTopology): Pick<StatedTopology, 'rooms' | 'members'> {
  return { rooms: rooms.map(({ name, members }) => ({ name, members })), members };
}

export function isKeyOfRooms(key: string): boolean {
  return key === 'rooms' || key === 'members';
}

/** The topology of the system, with the sizes of the case. */
export function statedTopologyOf({ statedTopology }: Scenario, { topology }: Pick<Case, 'topology'>): StatedTopology {
  return { ...statedTopology, ...topology, tiers: { ...statedTopology.tiers, ...topology.tiers } };
}

/**
 * Returns the scenario of one run: the system of `scenario`, and all else from the case. The name of a program or of
 * one of the protocol's `tiers` stands for the instances that the system has now.
 */
export function withCase(scenario: Scenario, given: Case, tiers: readonly string[] = []): Scenario {
  const { seed, pins, lastMessageNumber, ...stated } = given;
  const { programs } = scenario;
  const statedTopology = statedTopologyOf(scenario, given);
  const topology = resolveMembers(statedTopology, programs);
  const { senders } = given.workload;
  const groups = programs ?? tiers.map((name) => ({ name, nodes: [] }));
  return {
    ...scenario,
    ...stated,
    ...(groups.length > 0 && mapFaults(given, (action) => resolveTargets(action, groups))),
    chaos: undefined,
    statedTopology,
    topology,
    settings: { ...scenario.settings, ...given.settings },
    network: programs === undefined ? given.network : expandProgramsInRegions(given.network, programs),
    workload: {
      ...given.workload,
      senders: typeof senders === 'string' ? senders : senders.filter((client) => client <= topology.clients),
    },
  };
}

/** Replaces each fault of the case, also inside its tests. */
export function mapFaults(
  { faults, tests }: Pick<Case, 'faults' | 'tests'>,
  change: (action: ScheduledFault) => ScheduledFault,
): Pick<Case, 'faults' | 'tests'> {
  return {
    faults: faults.map(change),
    tests: tests.map(({ name, phases }) => ({
      name,
      phases: phases.map((phase) => ({ ...phase, faults: phase.faults.map(change) })),
    })),
  };
}

/** Keeps the faults whose names pass the filter, also inside the tests. */
export function withOnlyFaults(given: Case, isKept: (name: string) => boolean): Case {
  const kept = (actions: readonly ScheduledFault[]) => actions.filter((action) => isKept(nameOfFault(action)));
  const tests = given.tests.map(({ name, phases }) => ({
    name,
    phases: phases.map((phase) => ({ ...phase, faults: kept(phase.faults) })),
  }));
  return { ...given, faults: kept(given.faults), tests };
}

/** Describes the first invariant of cases that is broken, or returns undefined. */
export function findBrokenInvariant(given: Case): string | undefined {
  const names = faultsOf(given).map(nameOfFault);
  if (new Set(names).size < names.length) return 'two faults have the same id';
  if (new Set(given.tests.map(({ name }) => name)).size < given.tests.length) return 'two tests have the same name';
  if (given.faults.some(({ through }) => through !== undefined)) return 'a fault outside a test lasts through a phase';
  if (highestNumberIn(given) > given.lastMessageNumber) return 'a message has a number above `last-message-number`';
  for (const { name, phases } of given.tests) {
    for (const [index, { faults }] of phases.entries()) {
      const isOutside = ({ through = index + 1 }: ScheduledFault) => through <= index || through > phases.length;
      if (faults.some(isOutside)) return `a fault of ${name} lasts through a phase that does not follow it`;
      if (faults.some(({ timing }) => timing.kind === 'adversary')) return `the adversary attacks only ${name}`;
    }
  }
  return undefined;
}

export function assertValidCase(given: Case): void {
  const problem = findBrokenInvariant(given);
  assert(problem === undefined, `the case is valid, but ${problem}`);
}
