/** Lists the nodes of a system before a run, and checks the node names in its case. */

import { commandGroupsOf, groupOf, neverFails, nounOf } from '../../contract/groups.ts';
import {
  type ContractViolation,
  commandName,
  type DiskReader,
  InvalidTopologyError,
  type NodeId,
  roles,
  type Topology,
} from '../../contract/index.ts';
import { locatedActions } from '../../scenario/actions.ts';
import { maxClientsOf } from '../../scenario/clients.ts';
import { kindOf } from '../../scenario/faults/index.ts';
import { type Case, faultsOf, type Scenario, targetsOf } from '../../scenario/index.ts';
import type { Target } from '../../scenario/types.ts';
import { joinShortened, sortedEntries, sortedKeys } from '../../scenario/values/fields.ts';
import { namesIn } from '../../scenario/values/targets.ts';
import { didYouMean } from '../../scenario/values/wording.ts';
import type { NeededMachines, SystemLayout, SystemUnderTest } from '../../simulator/index.ts';
import { callSite, describeThrown, noDiagnosis, runUserCode, type UserCodeResult } from '../../simulator/index.ts';
import { findProblemOfDiskReader, findProblemOfInitialFiles } from './node-disks.ts';

/**
 * The case and the system under test do not fit each other, or the system cannot be run. `path` is a key path in
 * the scenario or the case. `where` is a source location in the user's code; it is also appended to the message.
 */
export class SetupError extends Error {
  override readonly name = 'SetupError';
  readonly path: readonly (string | number)[];
  readonly where: string | undefined;
  /** A screenshot as a base64 PNG, if the error occurred in a web page. */
  readonly screenshot: string | undefined;

  constructor(message: string, path: readonly (string | number)[] = [], where?: string, screenshot?: string) {
    super(message);
    this.path = path;
    this.where = where;
    this.screenshot = screenshot;
  }

  /** `what` describes the step that failed. */
  static of(what: string, { message, where }: UserCodeError): SetupError {
    return new SetupError(`${what}: ${message}`, [], where);
  }
}

/** The validated list of a system's nodes for one topology. */
export interface Layout extends Required<SystemLayout> {
  /** By node: the initial files and the disk reader, if the system has them. */
  readonly initialFiles: readonly (ReadonlyMap<string, Uint8Array> | undefined)[];
  readonly readers: readonly (DiskReader | undefined)[];
  /** In order of client numbers, excluding the fresh clients of the final reads. */
  readonly clients: readonly NodeId[];
  nodeId(name: string): NodeId | undefined;
  /** Contract violations while the system's code loaded, or while it listed its nodes. */
  readonly contractViolations: readonly ContractViolation[];
}

const noReadBack: Layout['readBack'] = {
  finalReaders: () => [],
  newDevices: () => [],
  instanceSets: () => [],
  confine: () => ({ instance: undefined, refusalCount: 0, hasSoughtOthers: false }),
};

const emptyLayout: Omit<Layout, 'contractViolations'> = {
  nodes: [],
  finalReaders: [],
  filesRead: new Set<string>(),
  watchVolumes: () => undefined,
  dependenciesOf: (server) => new Set([server]),
  sparedVolumes: () => [],
  newDiskReader: () => undefined,
  readBack: noReadBack,
  diagnosis: noDiagnosis,
  clientSetup: undefined,
  nextVersion: undefined,
  initialFiles: [],
  readers: [],
  clients: [],
  nodeId: () => undefined,
};

/**
 * Gets the list of nodes from the system, and validates it. If the system's code violated tutti's API contract, the
 * layout has no nodes. `timeLimitMs` limits the CPU time.
 *
 * @throws SetupError when the system rejects the topology, or the layout is invalid.
 */
export function buildNodeLayout(
  system: SystemUnderTest,
  topology: Topology,
  timeLimitMs = 10_000,
  needMachines?: NeededMachines,
): Layout {
  const { violationsAtLoad = [] } = system;
  if (violationsAtLoad.length > 0) return { ...emptyLayout, contractViolations: violationsAtLoad };
  const { value, contractViolations } = callLayout(system, topology, timeLimitMs, needMachines);
  if (contractViolations.length > 0) return { ...emptyLayout, contractViolations };
  const layout = { ...emptyLayout, ...value, contractViolations };
  const ids = new Map<string, NodeId>();
  const clients: NodeId[] = [];
  for (const [index, node] of layout.nodes.entries()) {
    if (ids.has(node.name)) throw new SetupError(`${system.name} defines two nodes named "${node.name}"`);
    ids.set(node.name, index + 1);
    if (node.role === 'client' && !layout.finalReaders.includes(index + 1)) clients.push(index + 1);
  }
  if (clients.length !== topology.clients) {
    throw new SetupError(`${system.name} defines ${clients.length} clients instead of ${topology.clients}`);
  }
  return { ...layout, nodes: withPeers(layout.nodes, clients, topology), clients, nodeId: (name) => ids.get(name) };
}

/**
 * Marks the peer-to-peer nodes, and gives each the list of its rooms. By default, all nodes are peers if there is no
 * server.
 */
function withPeers(nodes: Layout['nodes'], clients: readonly NodeId[], { rooms }: Topology): Layout['nodes'] {
  const hasServers = nodes.some(({ role }) => role !== 'client');
  const isPeer = (node: Layout['nodes'][number]) => node.isPeer ?? !hasServers;
  if (!nodes.some(isPeer)) return nodes;
  const roomsByNode = nodes.map((): string[] => []);
  for (const { name, members } of rooms)
    for (const number of new Set(members)) roomsByNode[(clients[number - 1] ?? 0) - 1]?.push(name);
  return nodes.map((node, index) => (isPeer(node) ? { ...node, isPeer: true, rooms: roomsByNode[index] ?? [] } : node));
}

/**
 * A node gets the capacity of its tier, or else that of its role. As in faults, `server` is any node but a client.
 *
 * @throws SetupError if no node has one of the roles. The parser checks the names of tiers.
 */
export function withCapacities(layout: Layout, capacities: Scenario['topology']['capacity']): Layout {
  if (capacities === undefined || layout.contractViolations.length > 0) return layout;
  const isUsed = (name: string) =>
    layout.nodes.some(({ role }) => (name === 'server' ? role !== 'client' : role === name));
  const unused = roles.find((role) => Object.hasOwn(capacities, role) && !isUsed(role));
  if (unused !== undefined) {
    const groups = joinShortened([...new Set(layout.nodes.map(groupOf))]);
    const message = `no node is a ${unused}, so this capacity would limit nothing. Use a tier or role that exists: ${groups}`;
    throw new SetupError(message, ['topology', 'capacity', unused]);
  }
  const byName = new Map<string | undefined, number>(sortedEntries(capacities));
  const nodes = layout.nodes.map((node) => {
    const { tier, role } = node;
    const capacity = byName.get(tier) ?? byName.get(role) ?? (role === 'client' ? undefined : byName.get('server'));
    return capacity === undefined ? node : { ...node, capacity };
  });
  return { ...layout, nodes };
}

/** @throws SetupError if the protocol lacks a setting or a tier that the case has drawn, or no longer allows its value. */
export function checkDrawnValues({ settings, topology }: Case, system: SystemUnderTest): void {
  if (system.violationsAtLoad?.length) return;
  for (const [name, value] of sortedEntries(settings)) {
    const setting = Object.hasOwn(system.settings ?? {}, name) ? system.settings?.[name] : undefined;
    if (setting === undefined) throw new SetupError(`${system.name} has no setting "${name}"`, ['settings', name]);
    if (value < setting.min || value > setting.max)
      throw new SetupError(`${name} must be from ${setting.min} to ${setting.max}, not ${value}`, ['settings', name]);
  }
  const tier = sortedKeys(topology.tiers ?? {}).find((name) => !Object.hasOwn(system.tiers ?? {}, name));
  if (tier !== undefined) throw new SetupError(`${system.name} has no tier "${tier}"`, ['topology', 'tiers', tier]);
}

/** @throws SetupError if the sizes of a case leave out a member or all senders, or need clients that no program has. */
export function checkClients({ topology, workload, programs }: Scenario): void {
  const { clients, rooms } = topology;
  const available = maxClientsOf(programs);
  if (clients > available)
    throw new SetupError(`the case needs ${clients} clients, but the programs have ${available}`, [
      'topology',
      'clients',
    ]);
  const room = rooms.find(({ members }) => members.some((member) => member > clients));
  if (room !== undefined)
    throw new SetupError(`a member of ${room.name} is not among the ${clients} clients`, ['topology', 'rooms']);
  if (workload.senders.length === 0)
    throw new SetupError(`no sender is among the ${clients} clients`, ['workload', 'senders']);
}

/** @throws SetupError if the scenario has joins or leaves, and the protocol has none. */
export function checkMembership(scenario: Scenario, { name, hasFixedMembers }: SystemUnderTest): void {
  if (!hasFixedMembers) return;
  const message = `${name} does not support joining or leaving rooms. Remove this entry, and list the members in topology.members`;
  if (scenario.workload.membership > 0) throw new SetupError(message, ['workload', 'membership']);
  for (const [{ operation }, path] of locatedActions(scenario, 'operations'))
    if (operation.kind === 'join' || operation.kind === 'leave') throw new SetupError(message, path);
}

/**
 * Returns the node names that the scenario's faults and regions refer to. Virtual users normally share machines, but a
 * user named here gets its own, so that `stop-reading: c500` hits only c500. The targets of a `storm` are left out,
 * because there are too many. A client named in a `disconnect` that is not `silent` is `alone`: no other user runs on
 * its machine, because tutti cannot see which of an SDK's sockets belongs to which user.
 */
export function namedMachinesOf(scenario: Scenario): NeededMachines {
  const faults = faultsOf(scenario);
  const namesOf = (targets: readonly Target[]) => targets.flatMap((each) => (each.kind === 'named' ? each.names : []));
  const disconnected = namesOf(
    faults.flatMap((rule) => (rule.verb === 'disconnect' && !rule.silent ? rule.target : [])),
  );
  const ofFaults = faults.flatMap((rule) => {
    const hitsUsers = rule.verb === 'storm';
    return targetsOf(rule).flatMap(([target, [key]]) => (hitsUsers && key === rule.verb ? [] : target));
  });
  const targets = [...ofFaults, ...scenario.network.regions.flatMap(({ members }) => members)];
  return new Map(namesOf(targets).map((name) => [name, disconnected.includes(name) ? 'alone' : 'own']));
}

/**
 * Operations and faults may only name nodes and shards of the layout.
 *
 * @throws SetupError for the first unknown name.
 */
export function checkNodeNames(scenario: Scenario, layout: Layout): void {
  if (layout.contractViolations.length > 0) return;
  const check = (name: string, ...path: (string | number)[]) => requireNode(layout, name, path);
  for (const [{ node }, path] of locatedActions(scenario, 'operations')) check(node, ...path);
  for (const [index, { node }] of scenario.adversary.commands.entries()) check(node, 'adversary', 'commands', index);
  for (const [test, { phases }] of scenario.tests.entries()) {
    for (const [index, { until }] of phases.entries()) {
      const names = typeof until === 'object' ? until.reconnected : [];
      for (const name of names) check(name, 'tests', test, 'phases', index, 'until');
    }
  }
  for (const [rule, path] of locatedActions(scenario, 'faults')) {
    for (const [target, keyPath] of targetsOf(rule)) {
      if (target.kind === 'named') for (const name of target.names) check(name, ...path, ...keyPath);
      if (target.kind === 'leader') requireShard(scenario, layout, target.shard ?? 1, [...path, ...keyPath]);
    }
  }
}

/** @throws SetupError for a crash, an upgrade or a disk error that names a reliable node, or a tier of such nodes. */
export function checkReliableNodes(scenario: Scenario, { nodes }: Layout): void {
  const reliable = nodes.filter(neverFails);
  const isWholeTier = (tier: string) => nodes.every((node) => node.tier !== tier || neverFails(node));
  for (const [rule, path] of locatedActions(scenario, 'faults')) {
    if ('cut' in rule || !kindOf(rule).isFailure) continue;
    const { verb, target } = rule;
    const named = reliable.find(({ name, tier }) =>
      target.kind === 'instance' ? tier === target.program && isWholeTier(tier) : namesIn(target).includes(name),
    );
    if (named === undefined) continue;
    const problem = `\`${verb}\` is outside the protocol's model, in which ${named.name} is reliable`;
    const remedy = 'Use `pause` or `partition`, or remove `isReliable` from the protocol';
    throw new SetupError(`${problem}. ${remedy}`, [...path, verb]);
  }
}

/**
 * Checks that each operator command goes to a node whose tier or role supports it. Commands that no node supports are
 * reported when the scenario is parsed.
 *
 * @throws SetupError for the first command that goes to the wrong node.
 */
export function checkCommands(scenario: Scenario, layout: Layout, { commands = {} }: SystemUnderTest): void {
  const groupsWith = (name: string) =>
    commandGroupsOf(commands).filter((group) => commands[group]?.map(commandName).includes(name));
  const groupOfNode = (name: string) => {
    const spec = layout.nodes[(layout.nodeId(name) ?? 0) - 1];
    return spec && groupOf(spec);
  };
  for (const [index, { node, operation }] of scenario.adversary.commands.entries()) {
    const group = groupOfNode(node);
    if (group !== undefined && !groupsWith(operation.name).includes(group))
      throw new SetupError(`${node} has no command "${operation.name}"`, ['adversary', 'commands', index, 'command']);
  }
  for (const [{ node, operation }, path] of locatedActions(scenario, 'operations')) {
    const group = groupOfNode(node);
    if (operation.kind !== 'command' || group === undefined) continue;
    const fitting = groupsWith(operation.name);
    if (fitting.length === 0 || fitting.includes(group)) continue;
    const message = `${node} is a ${nounOf(group)}, but only a ${fitting.map(nounOf).join(' or ')} accepts the command "${operation.name}"`;
    throw new SetupError(message, [...path, 'command']);
  }
}

/** @throws SetupError if no shard has this number. Among peers, each room is a shard. */
function requireShard({ topology }: Scenario, { nodes }: Layout, shard: number, path: SetupError['path']): void {
  if (shard <= topology.shards) return;
  const hasPeers = nodes.some(({ isPeer }) => isPeer);
  if (hasPeers && shard <= topology.rooms.length) return;
  const reason = hasPeers ? 'peers have one shard for each room' : `topology.shards is ${topology.shards}`;
  throw new SetupError(`there is no shard ${shard}; ${reason}`, [...path, 'leader', 'shard']);
}

/** @throws SetupError if no node has this name. */
function requireNode(layout: Layout, name: string, path: readonly (string | number)[]): NodeId {
  const id = layout.nodeId(name);
  if (id !== undefined) return id;
  const known = layout.nodes.filter((_, index) => !layout.finalReaders.includes(index + 1)).map((node) => node.name);
  const listed = known.length > 12 ? `${known.slice(0, 12).join(', ')}, …` : known.join(', ');
  const tiers = [...new Set(layout.nodes.flatMap(({ tier }) => tier ?? []))];
  if (tiers.includes(name)) {
    const members = layout.nodes.filter(({ tier }) => tier === name).map((node) => node.name);
    throw new SetupError(
      `"${name}" is a tier, but a node is needed here; its nodes are ${joinShortened(members)}`,
      path,
    );
  }
  const ofTiers = tiers.length > 0 ? `; tiers are ${tiers.join(', ')}` : '';
  throw new SetupError(`there is no node "${name}"${didYouMean(name, tiers)}; nodes are ${listed}${ofTiers}`, path);
}

/** Calls the system's code to get its nodes, their initial files and their disk readers. */
function callLayout(system: SystemUnderTest, topology: Topology, timeLimitMs: number, needMachines?: NeededMachines) {
  try {
    return callUserCode(() => {
      const layout = system.layout(topology, needMachines);
      const initialFiles = layout.nodes.map((node) => node.initialFiles?.());
      const readers = layout.nodes.map((_, index) => layout.newDiskReader?.(index + 1));
      for (const [index, { name }] of layout.nodes.entries()) {
        const problem =
          findProblemOfInitialFiles(name, initialFiles[index]) ?? findProblemOfDiskReader(name, readers[index]);
        if (problem !== undefined) throw new SetupError(problem);
      }
      return { ...layout, initialFiles, readers };
    }, timeLimitMs);
  } catch (error) {
    if (!(error instanceof UserCodeError)) throw error;
    const { cause } = error;
    if (cause instanceof InvalidTopologyError) throw new SetupError(`${system.name}: ${cause.message}`, ['topology']);
    if (cause instanceof SetupError) throw new SetupError(`${system.name} ${cause.message}`, cause.path);
    throw SetupError.of(`${system.name} cannot list its nodes`, error);
  }
}

/** User code failed. The message describes how. */
export class UserCodeError extends Error {
  override readonly name = 'UserCodeError';
  /** A source location in the user's code, if known. The message ends with it. */
  readonly where: string | undefined;
  /** The thrown value, if any. */
  override readonly cause: unknown;

  constructor(description: string, where?: string, cause?: unknown) {
    super(where === undefined ? description : `${description} (${where})`);
    this.where = where;
    this.cause = cause;
  }
}

/**
 * Calls user code outside the event handlers of nodes. The value is undefined if the code was stopped for calling
 * something that is not deterministic.
 *
 * @throws UserCodeError when the code throws for another reason, or takes longer than `timeLimitMs`.
 */
export function callUserCode<Value>(
  code: () => Value,
  timeLimitMs: number,
): Pick<UserCodeResult<Value>, 'value' | 'contractViolations'> {
  const { ended, thrown, ...result } = runUserCode(code, timeLimitMs);
  if (ended === 'timed-out') throw new UserCodeError(`it did not end within ${timeLimitMs} ms`);
  if (ended === 'returned' || result.contractViolations.length > 0) return result;
  throw new UserCodeError(`it throws ${describeThrown(thrown)}`, callSite(thrown), thrown);
}

/** Like `callUserCode`, but a contract violation is an error too. */
export function callUserCodeOrThrow<Value>(code: () => Value, timeLimitMs: number): Value {
  const { value, contractViolations } = callUserCode(code, timeLimitMs);
  const [violation] = contractViolations;
  if (violation !== undefined) throw new UserCodeError(`it ${violation.description}`, violation.where);
  return value as Value;
}

/**
 * Assigns nodes to regions. A region gets the nodes that it lists by name or by tier. It also gets the nodes of the
 * roles that it lists, unless some region lists them by name.
 *
 * @throws SetupError for an unknown name, or a node in two regions.
 */
export function nodesByRegionOf(
  { network: { regions } }: Scenario,
  layout: Layout,
): ReadonlyMap<string, readonly NodeId[]> {
  const nodesByRegion = new Map<string, NodeId[]>(regions.map(({ name }) => [name, []]));
  if (layout.contractViolations.length > 0) return nodesByRegion;
  const servers = layout.nodes.filter(({ tier }) => tier !== undefined);
  const expandTier = (name: string) => {
    const members = servers.filter(({ tier }) => tier === name);
    return members.length > 0 ? members.map((node) => node.name) : name;
  };
  const regionOf = new Map<NodeId, string>();
  const assign = (node: NodeId, region: string, path: readonly (string | number)[]) => {
    const other = regionOf.get(node);
    if (other !== undefined) {
      const { name } = layout.nodes[node - 1] ?? {};
      throw new SetupError(`${name} is in two regions, ${other} and ${region}`, path);
    }
    regionOf.set(node, region);
    nodesByRegion.get(region)?.push(node);
  };
  for (const { name: region, members } of regions) {
    for (const [index, member] of members.entries()) {
      const path = ['network', 'regions', region, 'nodes', index];
      if (member.kind !== 'named') continue;
      for (const name of member.names.flatMap(expandTier)) assign(requireNode(layout, name, path), region, path);
    }
  }
  const namedNodes = new Set(regionOf.keys());
  for (const { name: region, members } of regions) {
    for (const [index, member] of members.entries()) {
      if (member.kind !== 'all') continue;
      for (const [nodeIndex, { role, runsOn }] of layout.nodes.entries()) {
        const isMember =
          member.role === 'node' || (member.role === 'server' ? role !== 'client' : role === member.role);
        if (isMember && runsOn === undefined && !namedNodes.has(nodeIndex + 1))
          assign(nodeIndex + 1, region, ['network', 'regions', region, 'nodes', index]);
      }
    }
  }
  return nodesByRegion;
}
