/**
 * Checks one simulated run. Each event goes to the invariants, to the message checker, to the cluster state, and then
 * to the protocol's custom property checks and any observers.
 */

import { defined } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import type { ErrorOrigin } from '../contract/finding-key.ts';
import { isLivenessKind } from '../contract/guarantees.ts';
import type {
  ContractViolation,
  EnvironmentEvents,
  Message,
  MessageId,
  NodeId,
  Observations,
  Property,
  PropertyFactory,
  RoomId,
  Violation,
  ViolationDetails,
} from '../contract/index.ts';
import { ObservedCluster } from './cluster/cluster.ts';
import { type Origin, type RunFindings, ViolationLog } from './findings.ts';
import { invariants } from './invariants/index.ts';
import type { Invariant, InvariantReporter } from './invariants/invariant.ts';
import { oneLeader } from './invariants/one-leader.ts';
import { StoredFirst, storedFirstChecks } from './invariants/stored-first.ts';
import { Leaders } from './leaders.ts';
import { explainsExit } from './messages/exempt/effects.ts';
import type { MessageChecker } from './messages/message-checker.ts';
import { never } from './messages/records.ts';
import type { CheckerFacts } from './run-facts.ts';
import { RunFaults } from './run-faults.ts';
import { RunHistory, type RunHistoryOptions } from './run-history.ts';

export interface CheckerOptions extends Omit<RunHistoryOptions, 'cluster' | 'isOutsideModel'> {
  /** The custom property checks that the protocol defines. */
  readonly properties: readonly PropertyFactory[];
  /** Whether this violation of an invariant, a custom property or the API contract ends the run. */
  readonly endsRun?: (violation: Violation) => boolean;
  /** Whether a node's violation of this check is an ordinary crash, and no breach of the contract. Default: never. */
  readonly isCrash?: (check: string) => boolean;
  /** A note for each finding about a failed send. */
  readonly adviceOnFailedSend?: ((mayBeRefused: boolean) => string) | undefined;
  /** By node id: the name of its program, which becomes a part of the key of its failures. */
  readonly programs?: readonly (string | undefined)[];
}

type Events = Observations & EnvironmentEvents;

/** Without uniform agreement, a peer that crashes may lose a message that it has delivered. */
function mustStoreFirst({ guarantees, nodes, mayAllRestart = false }: CheckerFacts): boolean {
  const isAgreementWeak = !guarantees.uniform && nodes.some((node) => node?.isPeer);
  return guarantees.persisted && mayAllRestart && !isAgreementWeak;
}

export class Checker implements Events {
  /** Whether a violation was found that ends the run. */
  isDecided = false;
  /**
   * Whether the given nodes or room suffered more faults than the system claims to tolerate. If so, a late or missing
   * message is not a violation.
   */
  isOutsideModel: (finding: Pick<ViolationDetails, 'nodes' | 'room'>) => boolean = () => false;
  /**
   * The checks that cannot run because the protocol does not report the events they need, each as "property: reason".
   */
  readonly skippedChecks: string[] = [];
  /** Undefined if no node is a replica and there are no custom properties. Most invariants need it. */
  readonly cluster: ObservedCluster | undefined;
  /** Undefined if its rule does not apply. It must be notified of every durable change to a disk. */
  readonly storedFirst: StoredFirst | undefined;
  readonly leaders: Leaders;
  readonly history: RunHistory;
  readonly faults: RunFaults;
  readonly messages: MessageChecker;
  readonly #facts: CheckerFacts;
  readonly #endsRun: CheckerOptions['endsRun'];
  readonly #isCrash: CheckerOptions['isCrash'];
  readonly #adviceOnFailedSend: CheckerOptions['adviceOnFailedSend'];
  readonly #programs: readonly (string | undefined)[];
  readonly #violations = new ViolationLog();
  /** For each node, its first violation of an invariant, a custom property or the API contract. */
  readonly #failures = new Map<NodeId | undefined, Violation>();
  readonly #listeners: Property[] = [];
  /**
   * One function per event type, which subscribes a listener to it. Most listeners ignore most event types, so each
   * type keeps its own list of handlers.
   */
  readonly #subscriptions: ((listener: Property) => void)[] = [];
  #deliveryListeners: readonly Property[] = [];
  /** Describes the recovery deadline, once it has expired. It is added as a note to findings about missing messages. */
  #expiredDeadline: string | undefined;

  constructor(options: CheckerOptions) {
    const { facts, properties } = options;
    const hasCluster = properties.length > 0 || facts.nodes.some((node) => node?.role === 'replica');
    this.leaders = new Leaders(facts.nowUs);
    const cluster = hasCluster ? new ObservedCluster(facts, this.leaders) : undefined;
    const isOutsideModel: Checker['isOutsideModel'] = (finding) => this.isOutsideModel(finding);
    this.#facts = facts;
    this.#endsRun = options.endsRun;
    this.#isCrash = options.isCrash;
    this.#adviceOnFailedSend = options.adviceOnFailedSend;
    this.#programs = options.programs ?? [];
    this.cluster = cluster;
    const needsCopy = mustStoreFirst(facts) && !cluster?.durability.hasReadableDisks;
    const storedFirst = needsCopy ? new StoredFirst(facts, this.#reporterOf({ checks: storedFirstChecks })) : undefined;
    this.storedFirst = storedFirst;
    this.history = new RunHistory({ ...options, cluster, storedFirst, isOutsideModel });
    this.faults = new RunFaults(facts, (fact) => this.history.add(fact));
    this.messages = this.history.checker;
    this.addObserver(this.leaders);
    if (storedFirst !== undefined) this.addObserver(storedFirst);
    if (cluster === undefined) {
      this.addObserver(oneLeader.create(this.#reporterOf(oneLeader)));
      for (const recorder of [this.faults, this.history]) this.addObserver(recorder);
      return;
    }
    for (const invariant of invariants) this.addObserver(this.#createInvariant(invariant, cluster));
    for (const recorder of [this.faults, this.history, cluster, cluster.health]) this.addObserver(recorder);
    for (const factory of properties) this.addObserver(this.#createProperty(factory, cluster));
  }

  /** The first broken invariant or fatal error. From then on, no progress is expected of the system. */
  get breakage(): Violation | undefined {
    return [...this.#failures.values()].find((failure) => !this.#isOfBystander(failure));
  }

  /**
   * The violations of invariants, the API contract and custom properties. Only the first few of each check are kept.
   */
  get violations(): readonly Violation[] {
    return this.#violations.all;
  }

  /** An observer gets the same events as the property checks, and is called after them. */
  addObserver(observer: Property): void {
    this.#listeners.push(observer);
    for (const subscribe of this.#subscriptions) subscribe(observer);
    this.#deliveryListeners = this.#listeners.filter((listener) => listener.delivered !== undefined);
  }

  /** Describes the first delivery or response that is still pending after the faults have ended. */
  pending(): string | undefined {
    for (const listener of this.#listeners) {
      const due = listener.pending?.();
      if (due !== undefined) return due;
    }
    return undefined;
  }

  /** Reports each delivery or response that is still pending as a violation. `limit` describes the expired deadline. */
  onDeadline(limit?: string): void {
    this.#expiredDeadline = limit;
    for (const listener of this.#listeners) listener.onDeadline?.();
  }

  /**
   * Returns the findings of a run that has ended. `isFinished` means that the run waited long enough for all pending
   * messages. The violations of different messages are not merged here, so that the caller can group them by test.
   */
  findings(isFinished: boolean): RunFindings {
    this.history.recordModel();
    const {
      violations: ofMessages,
      sightings,
      counts,
      persistence,
      ...others
    } = this.messages.findings(isFinished, this.violations);
    const violations = this.#violations
      .linkedWith(
        ofMessages().map((violation) => this.#withAdvice(this.#withTimestamp(violation))),
        (failure) => !this.#isOfBystander(failure),
      )
      .map((violation) => this.#withProbeMark(violation));
    const violated = { ...counts.violated };
    for (const { kind, affectedMessageIds } of violations.filter(({ causedBy }) => causedBy === undefined)) {
      if (kind === undefined || affectedMessageIds === undefined) continue;
      violated[kind] = Math.max(violated[kind] ?? 0, affectedMessageIds.length);
    }
    const hadMessages = counts.acknowledged > 0 || others.hasDelivered;
    const isTested = persistence !== 'not-claimed' && hadMessages && this.#invariantsTestPersistence;
    return {
      ...others,
      violations,
      sightings: () => sightings().map((violation) => this.#withTimestamp(violation)),
      counts: { ...counts, violated },
      persistence: isTested ? 'tested' : persistence,
      uncheckedDurability: this.storedFirst?.uncheckedCount ?? 0,
    };
  }

  /** Identifies the failure of a single node, such as a program exit. The key omits the file, since code may move. */
  identifyFailure(check: string, node: NodeId, { file, ...origin }: ErrorOrigin = {}): Pick<Violation, 'key' | 'file'> {
    const program = this.#programs[node];
    const key = { name: check, ...(program !== undefined && { program }), ...origin };
    return file === undefined ? { key } : { key, file };
  }

  /** Whether no client depends on this program. An example is a job that only reports metrics. */
  isBystander(node: NodeId): boolean {
    if (this.messages.deliveryCount === 0) return false;
    const clients = this.#facts.nodes.flatMap((each) => (each?.role === 'client' ? each.id : []));
    return !clients.some((client) => client === node || this.#dependsOn(client, node));
  }

  /** Whether a recent fault explains the program's exit, so that the exit is no violation. */
  allowsExit(program: { readonly node: NodeId; readonly isClient: boolean }, atUs: number): boolean {
    return explainsExit(this.messages.disturbances, { ...program, needs: this.faults.needsOf(program.node) }, atUs);
  }

  #dependsOn(node: NodeId, server: NodeId): boolean {
    const hasReached = this.messages.disturbances.contacts.hasReached(node, server);
    return hasReached && (this.faults.needsOf(node)?.includes(server) ?? true);
  }

  /**
   * Whether the earlier `failure` explains this program's exit, so that the exit is not a violation.
   * A program may exit when a server that it depends on has failed. If a supervisor has restarted that server, the
   * failure must also be recent (`isRecent`).
   */
  allowsExitAfter(failure: Violation, exit: Violation, isRecent: boolean): boolean {
    const node = itemAt(exit.nodes, 0);
    const [failed = node] = failure.nodes;
    // A client that has registered no listener exits first, and its API misuse is only detected afterwards.
    if (failure.check === 'misused' && this.#programs[failed] === this.#programs[node]) return true;
    if (failure === exit || failure.event > exit.event) return false;
    const isForGood = this.violations.some(({ event }) => event === failure.event);
    if (failed === node) return isForGood;
    const isNeeded = this.#facts.nodes[failed]?.role !== 'client' && this.#dependsOn(node, failed);
    return isNeeded && (isForGood || isRecent);
  }

  /** Called after an fsync or a power loss, once the parser of the node's on-disk log has seen the changes. */
  synced(node: NodeId): void {
    this.cluster?.durability.synced(node);
  }

  clockStepped(node: NodeId, byUs: number): void {
    this.faults.clockStepped(node, byUs);
  }

  detectionStarted(dueUs: number): void {
    this.faults.detectionStarted();
    this.cluster?.health.connectivity.awaitDetection(dueUs);
  }

  detectionEnded(): void {
    this.faults.detectionEnded();
  }

  commandStarted(node: NodeId): void {
    this.faults.commandStarted(node);
  }

  commandEnded(node: NodeId): void {
    this.faults.commandEnded(node);
  }

  handlerFailed(node: NodeId, message: MessageId): void {
    this.faults.handlerFailed(node, message);
  }

  clientFailed(node: NodeId): void {
    this.faults.clientFailed(node);
  }

  /** One step of an operation is delayed from now on. Holds may overlap. */
  holdStarted(): void {
    this.history.add({ type: 'hold-started' });
  }

  holdEnded(): void {
    this.history.add({ type: 'hold-ended' });
  }

  delivered(node: NodeId, room: RoomId, position: number, message: Message): void {
    for (const listener of this.#deliveryListeners) listener.delivered?.(node, room, position, message);
  }

  /** `moment` is set if an earlier event shows the violation. */
  contractBroken(node: NodeId, violation: ContractViolation, moment?: Moment): void {
    const { origin, ...details } = violation;
    const { check, description, where } = details;
    const identity = this.identifyFailure(check, node, origin);
    const location = where === undefined ? '' : ` (${where})`;
    // Node 0 stands for protocol code outside any node, such as the top level of its module.
    const nodes = node === 0 ? [] : [node];
    const found = { ...details, ...identity, property: 'contract', description: description + location, nodes };
    this.#report(found, 'own', moment);
    for (const listener of this.#listeners) listener.contractBroken?.(node, violation);
  }

  ended(): void {
    for (const messageId of this.history.mutatedMessages()) {
      const description = `the bytes of ${messageId} changed after it was reported`;
      this.#report(
        { property: 'contract', check: 'impure', key: { name: 'impure' }, description, nodes: [], messageId },
        'own',
      );
    }
    for (const listener of this.#listeners) listener.ended?.();
  }

  readonly broadcast = this.#forward('broadcast');
  readonly outcome = this.#forward('outcome');
  readonly refused = this.#forward('refused');
  readonly listed = this.#forward('listed');
  readonly resumed = this.#forward('resumed');
  readonly truncated = this.#forward('truncated');
  readonly connected = this.#forward('connected');
  readonly disconnected = this.#forward('disconnected');
  readonly subscribed = this.#forward('subscribed');
  readonly unsubscribed = this.#forward('unsubscribed');
  readonly readStarted = this.#forward('readStarted');
  readonly readReturned = this.#forward('readReturned');
  readonly applied = this.#forward('applied');
  readonly restored = this.#forward('restored');
  readonly memberJoined = this.#forward('memberJoined');
  readonly memberLeft = this.#forward('memberLeft');
  readonly becameLeader = this.#forward('becameLeader');
  readonly recoveryEnded = this.#forward('recoveryEnded');
  readonly custom = this.#forward('custom');
  readonly sometimes = this.#forward('sometimes');
  readonly printed = this.#forward('printed');
  readonly booted = this.#forward('booted');
  readonly crashed = this.#forward('crashed');
  readonly lostPower = this.#forward('lostPower');
  readonly paused = this.#forward('paused');
  readonly unpaused = this.#forward('unpaused');
  readonly degraded = this.#forward('degraded');
  readonly recovered = this.#forward('recovered');
  readonly retired = this.#forward('retired');
  readonly outageStarted = this.#forward('outageStarted');
  readonly outageEnded = this.#forward('outageEnded');
  readonly requested = this.#forward('requested');
  readonly healed = this.#forward('healed');
  readonly settled = this.#forward('settled');

  #forward<Name extends keyof Events>(name: Name): (...values: Parameters<Events[Name]>) => void {
    const handlers: ((...values: Parameters<Events[Name]>) => void)[] = [];
    this.#subscriptions.push((listener) => {
      const method = listener[name];
      if (method !== undefined) handlers.push((method as (...values: unknown[]) => void).bind(listener));
    });
    return (...values) => {
      for (const handler of handlers) handler(...values);
    };
  }

  /** Converts the violation's sequence number in the checker's history to the simulator's event number and time. */
  #withTimestamp(violation: Violation): Violation {
    if (violation.event !== never) return { ...violation, ...this.history.eventTimes.of(violation.event) };
    return { ...violation, ...this.#now(), ...this.#deadlineNote(violation) };
  }

  #withAdvice(violation: Violation): Violation {
    const { kind, messageId = '', notes = [] } = violation;
    if (kind !== 'send-failed' || this.#adviceOnFailedSend === undefined) return violation;
    const advice = this.#adviceOnFailedSend(this.messages.messages.get(messageId)?.mayBeRefused === true);
    return { ...violation, notes: [...notes, advice] };
  }

  #deadlineNote({ notes = [] }: ViolationDetails): Pick<ViolationDetails, 'notes'> {
    return this.#expiredDeadline === undefined ? {} : { notes: [...notes, this.#expiredDeadline] };
  }

  /** A probe has a name like any other message, so a finding must say that the workload has not sent it. */
  #withProbeMark(violation: Violation): Violation {
    const { messageId, related = messageId, notes = [] } = violation;
    const isProbe = (id: MessageId | undefined) => id !== undefined && this.messages.messages.get(id)?.isProbe === true;
    if (!isProbe(messageId)) return violation;
    const note = `${messageId} is a probe, which tutti has sent to test that the room works`;
    return { ...violation, notes: [note, ...notes], ...(isProbe(related) && { isAboutProbes: true }) };
  }

  /**
   * Whether the invariants have tested durability in this run. That is the case if they can read the replicas' disks,
   * or still find the messages in stable storage. It is also the case if a replica has crashed: a replica that lost
   * messages in the crash would reuse their log positions.
   */
  get #invariantsTestPersistence(): boolean {
    const { cluster, storedFirst } = this;
    if (storedFirst?.hasTestedPersistence()) return true;
    if (cluster === undefined) return false;
    const hasRevealingRestart = cluster.hasReplicaCrashed && this.#facts.hasConsecutivePositions;
    return cluster.durability.hasReadableDisks || hasRevealingRestart;
  }

  #createInvariant(invariant: Invariant, cluster: ObservedCluster): Property {
    const { checks, needs } = invariant;
    const { observes } = this.#facts;
    const readsDisks = cluster.durability.hasReadableDisks || this.storedFirst !== undefined;
    for (const [check, question, need] of needs) {
      if (this.#facts.hasFixedMembers && (need === 'memberJoined' || need === 'memberLeft')) continue;
      if (need === 'disk reader' ? readsDisks : observes.has(need)) continue;
      const lack = need === 'disk reader' ? 'has no disk reader' : `does not report \`${need}\``;
      this.skippedChecks.push(`${defined(checks[check], 'a check').property}: ${question}: the protocol ${lack}`);
    }
    return invariant.create({ ...this.#facts, cluster, messages: this.messages, ...this.#reporterOf(invariant) });
  }

  #reporterOf({ checks }: Pick<Invariant, 'checks'>): InvariantReporter<string> {
    const report = (check: string, finding: ViolationDetails) => {
      const { property, kind, isSymptom } = defined(checks[check], 'a check');
      const isLiveness = isLivenessKind(kind);
      if (isLiveness && this.isOutsideModel(finding)) return;
      const note = kind === 'stuck' && this.#deadlineNote(finding);
      const violation = {
        property,
        check,
        key: { name: finding.kind ?? kind ?? check },
        ...(kind && { kind }),
        ...finding,
        ...note,
      };
      if (isSymptom) this.#violations.add({ ...violation, ...this.#now() }, 'symptom');
      else if (isLiveness) this.#report(violation, 'symptom');
      else this.#report(violation, kind === undefined ? 'own' : 'safety');
    };
    const nameOf = (node: NodeId) => this.#facts.nodes[node]?.name ?? `node ${node}`;
    return { nameOf, report };
  }

  #createProperty(factory: PropertyFactory, cluster: ObservedCluster): Property {
    const { name: property, checks, livenessChecks = [] } = factory;
    const { nodes, rooms, retention, observes, deadlines, nowUs } = this.#facts;
    const reportViolation = (check: string, finding: ViolationDetails) => {
      if (!Object.hasOwn(checks, check)) {
        throw new Error(`property ${property} reports the check "${check}", which it does not declare`);
      }
      const isLiveness = livenessChecks.includes(check);
      if (isLiveness && this.isOutsideModel(finding)) return;
      const note = isLiveness && this.#deadlineNote(finding);
      const key = { name: finding.kind ?? `${property}/${check}` };
      this.#report({ property, check, ...finding, key, ...note }, 'own');
    };
    const context = {
      nodes,
      rooms,
      retention,
      observes,
      deadlines,
      nowUs,
      history: cluster,
      reportViolation,
      progressed: (room: RoomId) => cluster.progressed(room),
      closeRoom: (room: RoomId) => {
        cluster.log(room).isClosed = true;
        this.history.closeRoom(room);
      },
    };
    for (const skipped of factory.skippedChecks?.(context) ?? []) this.skippedChecks.push(`${property}: ${skipped}`);
    return factory.create(context);
  }

  #report(violation: Omit<Violation, 'event' | 'atUs'>, origin: Origin, moment = this.#now()): void {
    const isBreach = !this.#isCrashOfNode(violation);
    const found = { ...violation, ...moment, ...(isBreach && { isBreach }) };
    if (!this.#failures.has(found.nodes[0])) this.#failures.set(found.nodes[0], found);
    if (this.#endsRun?.(found)) this.isDecided = true;
    this.#violations.add(found, origin);
  }

  #isCrashOfNode({ check, nodes: [node = 0] }: Pick<Violation, 'check' | 'nodes'>): boolean {
    return node !== 0 && this.#isCrash?.(check) === true;
  }

  #isOfBystander(failure: Violation): boolean {
    return this.#isCrashOfNode(failure) && this.isBystander(itemAt(failure.nodes, 0));
  }

  #now(): Moment {
    return { event: this.#facts.event(), atUs: this.#facts.nowUs() };
  }
}

type Moment = Pick<Violation, 'event' | 'atUs'>;
