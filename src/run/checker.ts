/**
 * Sets up the checker of a run with the protocol's properties and disk readers, and protects the
 * run from errors in them.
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
  ContractBreach,
  Deadlines,
  DiskReader,
  DurableMessage,
  MessageId,
  NodeId,
  NodeInfo,
  ObservationName,
  Property,
  PropertyContext,
  PropertyFactory,
  Role,
  RoomId,
  Slot,
  Topology,
} from '../contract/index.ts';
import { type Guarantees, isAtomicBroadcast } from '../contract/index.ts';
import { getOrCreate } from '../contract/maps.ts';
import { holdsRooms } from '../contract/values.ts';
import { type LinkClass, linkClasses, perLinkKeys, type Scenario, triggerEventsOf } from '../scenario/index.ts';
import type { SimNodeSpec, SystemUnderTest } from '../simulator/index.ts';
import { callSite, describeThrown, type Simulator } from '../simulator/index.ts';
import { FaultBudgetTracker } from './fault-budget.ts';
import { callUserCode, diskReaderOf, type Layout, requireUserValue, SetupError, UserCodeError } from './layout.ts';

/** Every protocol must report these. */
const requiredObservations: readonly ObservationName[] = ['broadcast', 'outcome', 'delivered'];

/** The observations that a protocol declares, and the required ones. */
export function observationsOf({ observes = [] }: SystemUnderTest): ReadonlySet<ObservationName> {
  return new Set([...requiredObservations, ...observes]);
}

export interface CheckerOptions {
  readonly protocol: SystemUnderTest;
  readonly layout: Layout;
  readonly topology: Topology;
  readonly deadlines: Deadlines;
  readonly guarantees: Guarantees;
  /** Whether the scenario states its latency limit. Rooms that are checked by cursors also get the default limit. */
  readonly checksLatency: boolean;
  readonly clock: { nowUs(): number; event(): number };
}

export type Checker = Pick<PropertyChecker, keyof PropertyChecker>;

/** The checker of a run, and the objects that it reads. */
export interface CheckerWithReaders {
  readonly checker: Checker;
  readonly status: ClusterStatus;
  readonly budget: FaultBudgetTracker;
  /** By node id. They must get each durable change of their disk. */
  readonly diskReaders: readonly (DiskReader | undefined)[];
}

/** Buffers contract violations of user code until the checker exists. */
class BreachReports {
  readonly #early: (readonly [NodeId, ContractBreach])[] = [];
  #checker: Checker | undefined;

  report(node: NodeId, breach: ContractBreach): void {
    if (this.#checker === undefined) this.#early.push([node, breach]);
    else this.#checker.contractBroken(node, breach);
  }

  subscribe(checker: Checker): void {
    this.#checker = checker;
    for (const [node, breach] of this.#early) checker.contractBroken(node, breach);
  }
}

/**
 * With more clients, rooms with positions keep only a cursor per client: a history by message id grows with each
 * delivery.
 */
const maxClientsByMessage = 500;

/** Makes the checker of a run, with the common properties and the protocol's own. */
export function createChecker({
  protocol,
  layout,
  topology,
  deadlines,
  guarantees,
  checksLatency,
  clock,
}: CheckerOptions): CheckerWithReaders {
  const breaches = new BreachReports();
  const nodes = layout.nodes.map(({ name, role, shard, isFixedLeader = false }, index): NodeInfo => {
    const id = index + 1;
    const reader = layout.readers[index];
    const onBreach = (breach: ContractBreach) =>
      breaches.report(id, { ...breach, description: `${name} ${breach.description}` });
    return { id, name, role, shard, isFixedLeader, disk: reader && new SafeDiskReader(reader, onBreach) };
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
    safePropertyFactory(factory, (breach) => breaches.report(0, breach)),
  );
  const hasPositions = protocol.positions !== 'sparse';
  const usesCursors = hasPositions && isAtomicBroadcast(guarantees);
  const keepsMessages = !usesCursors || topology.clients <= maxClientsByMessage;
  const checker = new PropertyChecker({
    history,
    hasPositions,
    usesCursors,
    messages: keepsMessages ? new RunHistory({ history, guarantees, checksLatency, event: clock.event }) : undefined,
    properties: [...(usesCursors ? commonProperties : propertiesWithoutPositions(guarantees)), ...ownProperties],
    isBeyondBudget: (finding) => budget.excuses(finding),
    event: clock.event,
  });
  checker.addObserver(budget);
  breaches.subscribe(checker);
  return { checker, status, budget, diskReaders: [undefined, ...nodes.map(({ disk }) => disk)] };
}

/** Milliseconds of processor time for making a property. */
const timeLimitMs = 10_000;

/**
 * Protects a run from a user's property. An error while the property is made is a setup error. A later error is a
 * contract violation, and the property gets no more events.
 */
function safePropertyFactory(factory: PropertyFactory, onBreach: (breach: ContractBreach) => void): PropertyFactory {
  const { name, summary, clauses, livenessClauses = [], notChecked } = factory;
  return {
    name,
    summary,
    clauses,
    livenessClauses,
    create: (context) => safeProperty(name, createProperty(factory, context), onBreach),
    ...(notChecked !== undefined && {
      notChecked: (context) => callOrThrow(name, () => notChecked.call(factory, context)),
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
    return requireUserValue(call, timeLimitMs);
  } catch (error) {
    throw error instanceof UserCodeError ? SetupError.of(`the property ${name} cannot be made`, error) : error;
  }
}

/** The proxy has exactly the methods of the property, because the checker asks which events it listens to. */
function safeProperty(name: string, property: Property, onBreach: (breach: ContractBreach) => void): Property {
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
          onBreach({
            clause: 'threw',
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

/**
 * Protects a run from a user's disk reader. If the reader throws, that is a contract violation, and the disk counts as
 * empty.
 */
export class SafeDiskReader implements DiskReader {
  readonly #reader: DiskReader;
  readonly #onBreach: (breach: ContractBreach) => void;

  constructor(reader: DiskReader, onBreach: (breach: ContractBreach) => void) {
    this.#reader = reader;
    this.#onBreach = onBreach;
  }

  changed(file: string, from: number, to: number, bytes: Uint8Array): void {
    this.#answerOr(undefined, () => this.#reader.changed(file, from, to, bytes));
  }

  removed(file: string): void {
    this.#answerOr(undefined, () => this.#reader.removed(file));
  }

  head(): Slot | undefined {
    return this.#answerOr(undefined, () => this.#reader.head());
  }

  holds(slot: Slot): boolean {
    return this.#answerOr(false, () => this.#reader.holds(slot));
  }

  votersAt(slot: Slot): readonly (readonly NodeId[])[] {
    return this.#answerOr([], () => this.#reader.votersAt(slot));
  }

  slotOf(room: RoomId, token: MessageId): Slot | undefined {
    return this.#answerOr(undefined, () => this.#reader.slotOf(room, token));
  }

  contents(above?: Slot): Iterable<DurableMessage> {
    const contents = this.#answerOr([], () => this.#reader.contents(above));
    return Array.isArray(contents) ? contents : this.#safeContents(contents);
  }

  /** An iterator may throw late. */
  *#safeContents(contents: Iterable<DurableMessage>): Iterable<DurableMessage> {
    try {
      yield* contents;
    } catch (thrown) {
      this.#reportThrown(thrown);
    }
  }

  #answerOr<Answer>(otherwise: Answer, ask: () => Answer): Answer {
    try {
      return ask();
    } catch (thrown) {
      this.#reportThrown(thrown);
      return otherwise;
    }
  }

  #reportThrown(thrown: unknown): void {
    const where = callSite(thrown);
    const description = `throws ${describeThrown(thrown)} in its disk reader`;
    this.#onBreach({
      clause: 'threw',
      description,
      error: describeThrown(thrown),
      ...(where === undefined ? {} : { where }),
    });
  }
}

/**
 * Checks disk readers when a run is over. A reader that got every sync one by one must give the same answers as a new
 * reader that gets the whole disk at once, and must hold every message that it lists. A reader that is wrong in the
 * same way both times is found by the property *persisted*.
 */
export interface DiskReaderCheckOptions {
  readonly protocol: SystemUnderTest;
  readonly layout: Layout;
  readonly simulator: Simulator;
  /** By node id; they got every durable change during the run. */
  readonly diskReaders: readonly (DiskReader | undefined)[];
  /** Every message that was broadcast. */
  readonly messages: readonly { readonly room: RoomId; readonly token: MessageId }[];
  /** Milliseconds of processor time for each reader. */
  readonly timeLimitMs: number;
  onBreach(node: NodeId, breach: ContractBreach): void;
}

/** Reports the first difference of each wrong reader. Returns whether all are correct. */
export function checkDiskReaders(options: DiskReaderCheckOptions): boolean {
  let areCorrect = true;
  const { protocol, layout, simulator, diskReaders, messages, timeLimitMs } = options;
  for (const [index, spec] of layout.nodes.entries()) {
    const id = index + 1;
    const incremental = diskReaders[id];
    // The reader of a wiped disk keeps its old answers.
    if (incremental === undefined || simulator.node(id).disk.isWiped) continue;
    const report = (breach: ContractBreach) => {
      areCorrect = false;
      options.onBreach(id, { ...breach, description: `${spec.name} ${breach.description}` });
    };
    try {
      const { value, breaches } = callUserCode(() => {
        const made = diskReaderOf(protocol, spec);
        if (made === undefined) return 'exists at the start of the run, but not at its end';
        const rebuilt = new SafeDiskReader(made, report);
        for (const [file, bytes] of simulator.node(id).disk.durable()) rebuilt.changed(file, 0, bytes.length, bytes);
        return firstMismatch(incremental, rebuilt, messages);
      }, timeLimitMs);
      for (const breach of breaches) report(breach);
      if (value !== undefined) report({ clause: 'misread', description: `has a disk reader that ${value}` });
    } catch (error) {
      if (!(error instanceof UserCodeError)) throw error;
      report({
        clause: 'misread',
        description: `has a disk reader that fails at the end of the run: ${error.message}`,
      });
    }
  }
  return areCorrect;
}

/** The first difference between the two readers, or contradiction within one. */
function firstMismatch(
  incremental: DiskReader,
  rebuilt: DiskReader,
  messages: DiskReaderCheckOptions['messages'],
): string | undefined {
  const [head, rebuiltHead] = [incremental.head(), rebuilt.head()];
  if (!isSameSlot(head, rebuiltHead)) return describeMismatch('its head', slotText(head), slotText(rebuiltHead));

  const held = new Map<RoomId, Set<MessageId>>();
  const rebuiltContents = rebuilt.contents()[Symbol.iterator]();
  let nth = 0;
  for (const durable of incremental.contents()) {
    const next: DurableMessage | undefined = rebuiltContents.next().value;
    nth++;
    if (!isSameMessage(durable, next))
      return describeMismatch(`message ${nth}`, durableText(durable), durableText(next));
    const { room, token, slot } = durable;
    getOrCreate(held, room, () => new Set()).add(token);
    if (!incremental.holds(slot) || !rebuilt.holds(slot))
      return `lists ${token} at ${slotText(slot)}, but does not hold that slot`;
    const voters = incremental.votersAt(slot);
    const rebuiltVoters = rebuilt.votersAt(slot);
    if (!areSameSets(voters, rebuiltVoters)) {
      return describeMismatch(`who votes at ${slotText(slot)}`, votersText(voters), votersText(rebuiltVoters));
    }
  }
  const extra: DurableMessage | undefined = rebuiltContents.next().value;
  if (extra !== undefined) return describeMismatch(`message ${nth + 1}`, durableText(undefined), durableText(extra));

  for (const { room, token } of messages) {
    const slot = incremental.slotOf(room, token);
    const rebuiltSlot = rebuilt.slotOf(room, token);
    if (!isSameSlot(slot, rebuiltSlot))
      return describeMismatch(`the slot of ${token}`, slotText(slot), slotText(rebuiltSlot));
    const isHeld = held.get(room)?.has(token) ?? false;
    if (isHeld !== (slot !== undefined)) {
      return isHeld
        ? `lists ${token}, but has no slot for it`
        : `has a slot for ${token}, ${slotText(slot)}, but does not list it`;
    }
  }
  return undefined;
}

function describeMismatch(what: string, ofIncremental: string, ofRebuilt: string): string {
  return `says that ${what} is ${ofIncremental} after each sync one by one, but ${ofRebuilt} after the whole disk at once`;
}

function isSameMessage(a: DurableMessage, b: DurableMessage | undefined): boolean {
  return a.room === b?.room && a.token === b.token && a.digest === b.digest && isSameSlot(a.slot, b.slot);
}

function isSameSlot(a: Slot | undefined, b: Slot | undefined): boolean {
  return a?.index === b?.index && a?.epoch === b?.epoch && a?.log === b?.log;
}

function areSameSets(a: readonly (readonly NodeId[])[], b: readonly (readonly NodeId[])[]): boolean {
  if (a === b) return true;
  return a.length === b.length && a.every((set, at) => isSameSet(set, b[at] as readonly NodeId[]));
}

function isSameSet(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((voter, at) => voter === b[at]);
}

function slotText(slot: Slot | undefined): string {
  return slot === undefined ? 'none' : `${slot.log} ${slot.epoch}/${slot.index}`;
}

function durableText(durable: DurableMessage | undefined): string {
  if (durable === undefined) return 'none';
  const { room, token, slot, digest } = durable;
  return `${token} in ${room} at ${slotText(slot)} with digest ${digest}`;
}

function votersText(sets: readonly (readonly NodeId[])[]): string {
  return sets.map((set) => set.join('+')).join(' and ');
}

/** By node id. Empty if the layout broke the contract. */
type Nodes = readonly ({ readonly spec: Pick<SimNodeSpec, 'role'> } | undefined)[];

/** Warnings about parts of the scenario that have no effect with this protocol. */
export function unusedNotes(scenario: Scenario, protocol: SystemUnderTest, nodes: Nodes): readonly string[] {
  return [
    ...unusedTopology(scenario, protocol),
    ...missingLinks(scenario, protocol, nodes),
    ...unreportedEvents(scenario, protocol),
  ];
}

/** Parts of the topology that the protocol ignores. Only for a scenario written for another protocol. */
function unusedTopology(
  { protocol, topology }: Scenario,
  { name, topologyOptions }: SystemUnderTest,
): readonly string[] {
  if (name === protocol || topologyOptions === undefined) return [];
  const parts = ['shards', 'replicas', 'gateways', 'retention'] as const;
  return parts
    .filter((part) => !topologyOptions.includes(part))
    .map((part) => `${name} ignores topology.${part} (${topology[part]})`);
}

/** Settings for a class of links that this run does not have. */
function missingLinks({ network }: Scenario, { name }: SystemUnderTest, nodes: Nodes): readonly string[] {
  return linkClasses.flatMap((link) => {
    const keys = perLinkKeys(network, link);
    if (keys.length === 0 || nodes.length < 2 || hasLinks(link, nodes)) return [];
    return keys.map((key) => `${name} has no ${link} links, but network.${key} has settings for them`);
  });
}

/** The first role is at one end of the link. Any of these roles is at the other end. */
const rolesAtEnds: Readonly<Record<LinkClass, readonly [Role, ...Role[]]>> = {
  'client-gateway': ['client', 'gateway', 'replica'],
  'gateway-replica': ['gateway', 'replica'],
  'replica-replica': ['replica'],
};

function hasLinks(link: LinkClass, nodes: Nodes): boolean {
  const [one, ...others] = rolesAtEnds[link];
  const fits = (actual: Role | undefined, role: Role) => (role === 'replica' ? holdsRooms(actual) : actual === role);
  const count = (role: Role) => nodes.filter((node) => fits(node?.spec.role, role)).length;
  const ones = count(one);
  return ones > 1 || (ones > 0 && others.some((role) => count(role) > 0));
}

/** Faults that wait for an observation which the protocol never reports. */
function unreportedEvents({ faults }: Scenario, protocol: SystemUnderTest): readonly string[] {
  const reported: ReadonlySet<string> = observationsOf(protocol);
  const { sometimes = [] } = protocol;
  const unreported = new Set<string>();
  for (const rule of faults) {
    for (const [event] of triggerEventsOf(rule)) {
      if (event.kind === 'observed' && !reported.has(event.name)) unreported.add(event.name);
      if (event.kind === 'sometimes' && !sometimes.includes(event.name)) unreported.add(event.name);
    }
  }
  return Array.from(unreported, (name) => `${protocol.name} does not report ${name}, but faults wait for it`);
}
