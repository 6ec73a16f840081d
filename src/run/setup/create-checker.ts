/**
 * Creates the checker of a run. It also wraps the protocol's own invariant checks and disk parsers (`Property` and
 * `DiskReader`), so that their exceptions cannot abort the run.
 */

import { itemAt } from '../../base/lists.ts';
import { Checker, type CheckerOptions, ClusterStatus } from '../../checker/index.ts';
import { hasServersBesidePeers } from '../../contract/groups.ts';
import type {
  ContractViolation,
  NodeId,
  NodeInfo,
  ObservationName,
  Property,
  PropertyContext,
  PropertyFactory,
} from '../../contract/index.ts';
import { devicesOf } from '../../scenario/clients.ts';
import { hasWrongClocks } from '../../scenario/fault-classes.ts';
import { mayFail } from '../../scenario/faults/faulty-nodes.ts';
import type { SystemUnderTest } from '../../simulator/index.ts';
import { callSite, describeThrown } from '../../simulator/index.ts';
import { DamageTracker } from '../nemesis/damage-tracker.ts';
import { SafeDiskReader } from './disk-readers.ts';
import { callUserCodeOrThrow, type Layout, SetupError, UserCodeError } from './layout.ts';
import type { RunSetup } from './run-setup.ts';

const requiredObservations: readonly ObservationName[] = ['broadcast', 'outcome', 'delivered'];

/** The observations that a protocol declares, and the required ones. */
export function observationsOf({ observes = [] }: SystemUnderTest): ReadonlySet<ObservationName> {
  return new Set([...requiredObservations, ...observes]);
}

/** The checker of a run, and the objects that it reads. */
export interface CheckerWithReaders {
  readonly checker: Checker;
  /** The tracked state of a protocol's replicas. Runs of real programs do not have it. */
  readonly replicas: ClusterStatus | undefined;
  /** Undefined unless a protocol has replicas, properties, or servers beside its peers. */
  readonly damage: DamageTracker | undefined;
  /** The protocol's disk parsers, by node id. Each must be notified of every durable change to its node's disk. */
  readonly diskReaders: readonly (SafeDiskReader | undefined)[];
}

export interface CheckerHooks extends Pick<CheckerOptions, 'onLatency' | 'onEvent' | 'endsRun' | 'isCompressed'> {
  readonly clock: Pick<CheckerOptions['facts'], 'nowUs' | 'event'>;
}

/** Buffers contract violations until the checker exists. */
class ContractViolationBuffer {
  readonly #early: (readonly [NodeId, ContractViolation])[] = [];
  #checker: Checker | undefined;

  report(node: NodeId, violation: ContractViolation): void {
    if (this.#checker === undefined) this.#early.push([node, violation]);
    else this.#checker.contractBroken(node, violation);
  }

  subscribe(checker: Checker): void {
    this.#checker = checker;
    for (const [node, violation] of this.#early) checker.contractBroken(node, violation);
  }
}

export function createChecker(
  { system, layout, topology, scenario }: RunSetup,
  { clock, ...hooks }: CheckerHooks,
): CheckerWithReaders {
  const isReplica = (id: NodeId) => layout.nodes[id - 1]?.role === 'replica';
  const contractViolations = new ContractViolationBuffer();
  const nodes = layout.nodes.map((spec, index): NodeInfo & { readonly disk: SafeDiskReader | undefined } => {
    const { name, role, tier, shard, isFixedLeader = false, isPeer = false } = spec;
    const id = index + 1;
    const reader = layout.readers[index];
    const onContractViolation = (violation: ContractViolation) =>
      contractViolations.report(id, { ...violation, description: `${name} ${violation.description}` });
    return {
      id,
      name,
      role,
      tier,
      shard,
      isFixedLeader,
      isPeer,
      disk: reader && new SafeDiskReader(reader, onContractViolation, isReplica),
    };
  });
  const checker = new Checker({
    ...hooks,
    facts: {
      nodes: [undefined, ...nodes],
      otherUsers: otherUsersOf(layout),
      rooms: topology.rooms,
      retention: topology.retention,
      deadlines: scenario.deadlines,
      guarantees: scenario.guarantees,
      model: scenario.model,
      mayAllRestart: system.hasReadableStorage === true && mayAllRestart(scenario, layout),
      observes: observationsOf(system),
      hasFixedMembers: system.hasFixedMembers,
      hasConsecutivePositions: system.positions !== 'sparse',
      nowUs: clock.nowUs,
      event: clock.event,
      hasWrongClocks: hasWrongClocks(scenario),
      dependenciesOf: layout.dependenciesOf,
      hasCapacities: scenario.topology.capacity !== undefined,
    },
    deadlineOrigin: deadlineOriginOf(scenario.deadlines),
    recoveryLimitUs: scenario.heal.withinUs,
    userOf: (node) => layout.nodeId(itemAt(devicesOf(itemAt(nodes, node - 1).name, scenario.programs), 0)),
    isCrash: system.isCrash,
    adviceOnFailedSend: system.advice.onFailedSend,
    programs: [undefined, ...layout.nodes.map(({ program }) => program?.name)],
    properties: (system.properties ?? []).map((factory) =>
      safePropertyFactory(factory, (violation) => contractViolations.report(0, violation)),
    ),
  });
  contractViolations.subscribe(checker);
  const diskReaders = [undefined, ...nodes.map(({ disk }) => disk)];
  const replicas = checker.cluster && new ClusterStatus(checker.cluster);
  if (replicas === undefined && !hasServersBesidePeers(nodes))
    return { checker, replicas, damage: undefined, diskReaders };
  const limits = { ...scenario.model, redundantFiles: system.redundantFiles };
  const damage = new DamageTracker(limits, layout.nodes, replicas);
  checker.isOutsideModel = damage.exempts.bind(damage);
  checker.addObserver(damage);
  return { checker, replicas, damage, diskReaders };
}

function deadlineOriginOf(deadlines: RunSetup['scenario']['deadlines']): CheckerOptions['deadlineOrigin'] {
  if (!deadlines.hasDeliveryDeadline) return 'default';
  return deadlines.isDeliveryDrawn ? 'drawn' : 'stated';
}

/** A reliable server never restarts, so it may keep messages in its memory. */
function mayAllRestart({ model }: RunSetup['scenario'], { nodes }: Layout): boolean {
  if (model.failures !== 'crash-recovery') return false;
  const all = nodes.filter(({ role, isPeer }) => role !== 'client' || isPeer).map((spec) => ({ spec }));
  return mayFail(all, all, model.faulty);
}

function otherUsersOf({ nodes }: Layout): ReadonlyMap<NodeId, readonly NodeId[]> {
  const users = new Map<NodeId, NodeId[]>();
  for (const [index, { runsOn }] of nodes.entries())
    if (runsOn !== undefined) users.getOrInsertComputed(runsOn, () => []).push(index + 1);
  return users;
}

/** The CPU time limit for creating a user-defined property. */
const timeLimitMs = 10_000;

/**
 * Wraps a user-defined property (an invariant check). An exception during its creation is a setup error. A later
 * exception is reported as a contract violation, and the property then gets no more events.
 */
function safePropertyFactory(
  factory: PropertyFactory,
  onContractViolation: (violation: ContractViolation) => void,
): PropertyFactory {
  const { name, summary, checks, livenessChecks = [], skippedChecks } = factory;
  return {
    name,
    summary,
    checks,
    livenessChecks,
    create: (context) => safeProperty(name, createProperty(factory, context), onContractViolation),
    ...(skippedChecks !== undefined && {
      skippedChecks: (context) => callOrThrow(name, () => skippedChecks.call(factory, context)),
    }),
  };
}

function createProperty(factory: PropertyFactory, context: PropertyContext): Property {
  const property = callOrThrow(factory.name, () => factory.create(context));
  if (typeof property === 'object' && property !== null) return property;
  throw new SetupError(`the property ${factory.name} cannot be created: create() returns ${String(property)}`);
}

function callOrThrow<Answer>(name: string, call: () => Answer): Answer {
  try {
    return callUserCodeOrThrow(call, timeLimitMs);
  } catch (error) {
    throw error instanceof UserCodeError ? SetupError.of(`the property ${name} cannot be created`, error) : error;
  }
}

/**
 * The proxy exposes exactly the methods of the wrapped property, because the checker looks at them to decide which
 * events to pass.
 */
function safeProperty(
  name: string,
  property: Property,
  onContractViolation: (violation: ContractViolation) => void,
): Property {
  const safeMethods = new Map<PropertyKey, (...report: readonly unknown[]) => unknown>();
  let hasFailed = false;
  return new Proxy(property, {
    get(target, method) {
      const value: unknown = Reflect.get(target, method);
      if (typeof value !== 'function') return value;
      const known = safeMethods.get(method);
      if (known !== undefined) return known;
      const safeMethod = (...report: readonly unknown[]): unknown => {
        if (hasFailed) return undefined;
        try {
          return Reflect.apply(value, target, report);
        } catch (thrown) {
          hasFailed = true;
          const where = callSite(thrown);
          const description = `the property ${name} throws ${describeThrown(thrown)} in ${String(method)}`;
          onContractViolation({
            check: 'threw',
            description,
            error: describeThrown(thrown),
            ...(where === undefined ? {} : { where }),
          });
          return undefined;
        }
      };
      safeMethods.set(method, safeMethod);
      return safeMethod;
    },
  });
}
