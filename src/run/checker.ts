/**
 * Sets up the checker of a run with the protocol's properties and disk readers, and protects the run from errors in
 * them. A disk reader is code of the protocol that parses the synced files of a node.
 */

import {
  ClusterStatus,
  commonProperties,
  HistoryRecorder,
  PropertyChecker,
  propertiesWithoutPositions,
  RunHistory,
} from '../checker/index.ts';
import type {
  ContractViolation,
  Deadlines,
  DiskReader,
  NodeId,
  NodeInfo,
  ObservationName,
  Property,
  PropertyContext,
  PropertyFactory,
  Topology,
} from '../contract/index.ts';
import { type Guarantees, isAtomicBroadcast } from '../contract/index.ts';
import type { SystemUnderTest } from '../simulator/index.ts';
import { callSite, describeThrown } from '../simulator/index.ts';
import { SafeDiskReader } from './disk-readers.ts';
import { FaultBudgetTracker } from './fault-budget.ts';
import { callUserCodeOrThrow, type Layout, SetupError, UserCodeError } from './layout.ts';

/** An *observation* is a kind of event that nodes report to the checker. Every protocol must report these. */
const requiredObservations: readonly ObservationName[] = ['broadcast', 'outcome', 'delivered'];

/** The observations that a protocol declares, and the required ones. */
export function observationsOf({ observes = [] }: SystemUnderTest): ReadonlySet<ObservationName> {
  return new Set([...requiredObservations, ...observes]);
}

export interface CheckerOptions {
  readonly protocol: SystemUnderTest;
  /** The protocol's nodes for this topology. */
  readonly layout: Layout;
  readonly topology: Topology;
  /** The time limits for answers and deliveries. */
  readonly deadlines: Deadlines;
  readonly guarantees: Guarantees;
  /**
   * Whether the scenario sets `deadlines.delivery`. If not, latency is checked only for atomic broadcast with
   * consecutive sequence numbers (positions), against the default limit.
   */
  readonly checksLatency: boolean;
  /** After its end, a fault excuses late deliveries for at most this long. */
  readonly recoveryLimitUs?: number;
  /** `event` gives the number of the simulator's current event. */
  readonly clock: { nowUs(): number; event(): number };
}

export type Checker = Pick<PropertyChecker, keyof PropertyChecker>;

/** The checker of a run, and the objects that it reads. */
export interface CheckerWithReaders {
  readonly checker: Checker;
  readonly status: ClusterStatus;
  /** Tracks whether the run has more disk damage than the protocol claims to survive. */
  readonly budget: FaultBudgetTracker;
  /** By node id. They must get each durable change of their disk. */
  readonly diskReaders: readonly (DiskReader | undefined)[];
}

/** Buffers contract violations (user code throws, hangs or is not deterministic) until the checker exists. */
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

/**
 * Above this many clients, a checker that can work with positions keeps only each client's last one, because a full
 * history grows with each delivery.
 */
const maxClientsWithFullHistory = 500;

/** Makes the checker of a run, with the built-in properties and the protocol's own. */
export function createChecker({
  protocol,
  layout,
  topology,
  deadlines,
  guarantees,
  checksLatency,
  recoveryLimitUs,
  clock,
}: CheckerOptions): CheckerWithReaders {
  const contractViolations = new ContractViolationBuffer();
  const nodes = layout.nodes.map(({ name, role, shard, isFixedLeader = false }, index): NodeInfo => {
    const id = index + 1;
    const reader = layout.readers[index];
    const onContractViolation = (violation: ContractViolation) =>
      contractViolations.report(id, { ...violation, description: `${name} ${violation.description}` });
    return { id, name, role, shard, isFixedLeader, disk: reader && new SafeDiskReader(reader, onContractViolation) };
  });
  const history = new HistoryRecorder({
    nodes: [undefined, ...nodes],
    rooms: topology.rooms,
    retention: topology.retention,
    deadlines,
    observes: observationsOf(protocol),
    nowUs: clock.nowUs,
  });
  const status = new ClusterStatus(history);
  const budget = new FaultBudgetTracker(protocol.faultBudget, layout.nodes, status);
  const ownProperties = (protocol.properties ?? []).map((factory) =>
    safePropertyFactory(factory, (violation) => contractViolations.report(0, violation)),
  );
  // `sparse`: the sequence numbers of messages may have holes.
  const hasPositions = protocol.positions !== 'sparse';
  const checksByPosition = hasPositions && isAtomicBroadcast(guarantees);
  const keepsMessages = !checksByPosition || topology.clients <= maxClientsWithFullHistory;
  const checker = new PropertyChecker({
    history,
    hasPositions,
    checksByPosition,
    messages: keepsMessages
      ? new RunHistory({ history, guarantees, checksLatency, recoveryLimitUs, event: clock.event })
      : undefined,
    properties: [...(checksByPosition ? commonProperties : propertiesWithoutPositions(guarantees)), ...ownProperties],
    isBeyondBudget: (finding) => budget.excuses(finding),
    event: clock.event,
  });
  checker.addObserver(budget);
  contractViolations.subscribe(checker);
  return { checker, status, budget, diskReaders: [undefined, ...nodes.map(({ disk }) => disk)] };
}

/** Milliseconds of processor time for making a property. */
const timeLimitMs = 10_000;

/**
 * Protects a run from a user's property. An error while the property is made is a setup error. A later error is a
 * contract violation, and the property gets no more events.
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
  throw new SetupError(`the property ${factory.name} cannot be made: create gives ${String(property)}`);
}

function callOrThrow<Answer>(name: string, call: () => Answer): Answer {
  try {
    return callUserCodeOrThrow(call, timeLimitMs);
  } catch (error) {
    throw error instanceof UserCodeError ? SetupError.of(`the property ${name} cannot be made`, error) : error;
  }
}

/** The proxy has exactly the methods of the property, because the checker asks which events it listens to. */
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
