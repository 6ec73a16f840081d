/**
 * Checks all properties during one run. Each event goes first to the history, then to every property that listens for
 * it, in their order. Violations are kept with the number and time of their event. The report shows only the findings:
 * the root causes, without their follow-up violations.
 *
 * A position is the sequence number of a message in its room. Protocol code violates the contract if it throws, hangs
 * or is not deterministic.
 */
import type {
  ContractViolation,
  EnvironmentEvents,
  Finding,
  LinkOutage,
  Message,
  MessageId,
  NodeId,
  Observations,
  Operation,
  Outcome,
  Property,
  PropertyContext,
  PropertyFactory,
  RoomId,
  Violation,
} from '../contract/index.ts';
import { isLivenessProbe } from '../contract/index.ts';
import { getOrCreate } from '../contract/maps.ts';
import {
  foldFindings,
  isAboutMissingMessage,
  isMissingKind,
  isSameMoment,
  kindOfCheck,
  type RunFindings,
  rootViolation,
} from './findings.ts';
import type { HistoryRecorder } from './history/history.ts';
import type { RunHistory } from './messages/run-history.ts';
import { MissingMessage } from './missing-message.ts';
import { BuiltInProperty } from './properties/context.ts';

/** How many violations of one check are kept. */
const maxPerCheck = 16;

/** The violations of a run, in order. A run that goes on after its first violation may have very many. */
class ViolationLog {
  readonly #violations: Violation[] = [];
  /** A key names the room, the position or message, and the node of a violation. */
  readonly #keysByCheck = new Map<string, Set<string>>();
  /** By check, all messages that violate it. */
  readonly #messages = new Map<string, Set<MessageId>>();

  get violations(): readonly Violation[] {
    return this.#violations;
  }

  /** Drops repetitions, and violations of a check that already has the maximum. */
  add(violation: Violation): void {
    const name = `${violation.property}/${violation.check}`;
    if (violation.messageId !== undefined) getOrCreate(this.#messages, name, () => new Set()).add(violation.messageId);
    const keys = getOrCreate(this.#keysByCheck, name, () => new Set());
    const key = repetitionKey(violation);
    if (keys.size === maxPerCheck || keys.has(key)) return;
    keys.add(key);
    this.#violations.push(violation);
  }

  /**
   * Adds the other messages that violate the same check. Probes (test messages at the end of a run) count only if the
   * violation is about one.
   */
  withAffected(violation: Violation): Violation {
    const { property, check, messageId, affectedMessageIds } = violation;
    if (messageId === undefined || affectedMessageIds !== undefined) return violation;
    const all = new Set([messageId, ...(this.#messages.get(`${property}/${check}`) ?? [])]);
    return {
      ...violation,
      affectedMessageIds: [...all].filter((message) => isLivenessProbe(messageId) || !isLivenessProbe(message)),
    };
  }
}

function repetitionKey({ room, position, messageId, nodes }: Finding): string {
  return `${room} ${position} ${position === undefined ? messageId : ''} ${nodes[0]}`;
}

export class PropertyChecker implements Observations, EnvironmentEvents {
  /** Checks that are not possible because the protocol reports too little: "persisted: …". */
  readonly skippedChecks: readonly string[];
  /** The properties that `skippedChecks` is about. */
  readonly incompleteProperties = new Set<PropertyFactory>();
  hasViolation = false;
  /**
   * The history for the *message checker*, which follows each message by its id instead of its position. Undefined if
   * `checksByPosition` is true and the run has too many clients to keep this history.
   */
  readonly messages: RunHistory | undefined;
  /**
   * Whether deliveries are checked against each client's cursor: its last position in the room. The message checker
   * then only classifies the anomalies that the cursors detect.
   */
  readonly checksByPosition: boolean;
  readonly #hasPositions: boolean;
  readonly #options: PropertyCheckerOptions;
  readonly #violationLog = new ViolationLog();
  /** Set if the first violation is that a message is missing. */
  #missing: MissingMessage | undefined;
  /** Describes the deadline for recovery after the last fault. `onDeadline` sets it for the next violation's text. */
  #deadlineText = '';
  /** The same text, kept for messages that were still missing at the deadline. */
  #expiredDeadlineText = '';
  readonly #history: HistoryRecorder;
  /**
   * In the order in which they get events. `history.health`, which tracks leaders and connections, is last, so that
   * the others see its state before the event.
   */
  readonly #properties: Property[];
  #broadcastListeners: readonly Property[] = [];
  #outcomeListeners: readonly Property[] = [];
  #deliveredListeners: readonly Property[] = [];
  #fastPathDeliveredListeners: readonly Property[] = [];
  #appliedListeners: readonly Property[] = [];
  #fastPathAppliedListeners: readonly Property[] = [];

  constructor(options: PropertyCheckerOptions) {
    const { history } = options;
    this.#history = history;
    this.#options = options;
    this.messages = options.messages;
    this.checksByPosition = options.checksByPosition ?? true;
    this.#hasPositions = options.hasPositions ?? true;
    const skippedChecks: string[] = [];
    const properties = options.properties.map((factory) => {
      const context: PropertyContext = {
        ...history.context,
        history,
        reportViolation: (check, finding) => {
          if (!Object.hasOwn(factory.checks, check)) {
            throw new Error(`property ${factory.name} reports the check "${check}", which it does not declare`);
          }
          if (factory.livenessChecks?.includes(check) && options.isBeyondBudget?.(finding) === true) return;
          const name = { property: factory.name, check };
          const kind = kindOfCheck(name);
          this.#addViolation({
            ...name,
            ...(kind !== undefined && { kind }),
            ...finding,
            description: `${finding.description}${this.#deadlineText}`,
            event: options.event(),
            atUs: history.context.nowUs(),
          });
          this.#deadlineText = '';
        },
      };
      for (const description of factory.skippedChecks?.(context) ?? []) {
        skippedChecks.push(`${factory.name}: ${description}`);
        this.incompleteProperties.add(factory);
      }
      return factory.create(context);
    });
    this.#properties = [...properties, ...(this.messages ? [this.messages] : []), history.health];
    this.skippedChecks = skippedChecks;
    this.#updateListeners();
  }

  /** Whether the run has a finding that later events cannot change. A message that is missing may still come. */
  get isDecided(): boolean {
    return this.hasViolation && (this.#missing?.isDecided ?? true);
  }

  #addViolation(violation: Violation): void {
    this.hasViolation = true;
    this.#violationLog.add(violation);
    const first = this.violations[0]!;
    if (first !== violation && this.isDecided) return;
    if (isSameMoment(first, violation) && isAboutMissingMessage(first)) {
      this.#missing = this.#trackIfMissing(rootViolation(this.violations)!);
    }
    this.#missing?.violated(violation);
  }

  #trackIfMissing(root: Violation): MissingMessage | undefined {
    if (!isAboutMissingMessage(root)) return undefined;
    const findingsById = () => this.#verdictById(false)?.violations ?? [];
    return new MissingMessage(root, {
      history: this.#history,
      event: () => this.#options.event(),
      findingsById,
      // The client must still get a skipped message, even if it leaves the room later.
      onSkipped: (client, message) => this.messages?.keepRequired(client, message),
    });
  }

  /** An observer gets the same events as the properties, after them. */
  addObserver(observer: Property): void {
    this.#properties.splice(-1, 0, observer);
    this.#updateListeners();
  }

  /**
   * Most properties ignore the most frequent events, so each of these events has a list of its own. An event takes the
   * *fast path* if it is in order, within the latency limit, and not the first for its message. The built-in properties
   * (`BuiltInProperty`) skip those.
   */
  #updateListeners(): void {
    const listeners = (name: keyof Property) => this.#properties.filter((property) => property[name] !== undefined);
    const getsFastPathEvents = (property: Property) => !(property instanceof BuiltInProperty);
    this.#broadcastListeners = listeners('broadcast');
    this.#outcomeListeners = listeners('outcome');
    this.#deliveredListeners = listeners('delivered');
    this.#fastPathDeliveredListeners = this.#deliveredListeners.filter(getsFastPathEvents);
    this.#appliedListeners = listeners('applied');
    this.#fastPathAppliedListeners = this.#appliedListeners.filter(getsFastPathEvents);
  }

  /** In order. Only the first few of each check. */
  get violations(): readonly Violation[] {
    return this.#violationLog.violations;
  }

  /** Describes the first delivery or answer that is still pending after all faults have ended. */
  pending(): string | undefined {
    for (const property of this.#properties) {
      const due = property.pending?.();
      if (due !== undefined) return due;
    }
    return this.checksByPosition ? undefined : this.messages?.pendingFinding()?.description;
  }

  /** The result of a run that has ended. `isFinished`: the run has waited long enough for all pending messages. */
  findings(isFinished: boolean): RunFindings {
    const root = rootViolation(this.violations);
    const isClean = this.checksByPosition && root === undefined;
    const verdict = (isClean ? undefined : this.#verdictById(isFinished)) ?? this.#verdictOfCursors();
    const rootFinding =
      root && this.#violationLog.withAffected(this.#missing?.finding(verdict.violations, isFinished) ?? root);
    const others = verdict.violations.filter(({ kind }) => kind !== rootFinding?.kind);
    const all = rootFinding ? [rootFinding, ...others] : others;
    const violated = all.flatMap(({ kind, affectedMessageIds }) =>
      kind && affectedMessageIds ? [[kind, affectedMessageIds.length]] : [],
    );
    // Clients rely on positions, so one wrong position causes more anomalies. With cursors, those are only counted.
    const violations = foldFindings(this.violations, this.checksByPosition ? all.slice(0, 1) : all);
    // Deliveries that are missing because of a loss are counted, but are no separate finding.
    const undelivered = all.some(({ kind }) => kind === 'lost') ? verdict.counts.violated['not-delivered'] : undefined;
    const folded =
      undelivered === undefined || (this.checksByPosition && !isFinished) ? {} : { 'not-delivered': undelivered };
    // If retention hides old messages from reads, the files on the replicas' disks still show persistence.
    const isReadFromDisks = verdict.persistence === 'untestable' && this.#history.durability.hasReadableDisks;
    return {
      ...verdict,
      persistence: isReadFromDisks ? 'tested' : verdict.persistence,
      violations,
      counts: {
        ...verdict.counts,
        violated: { ...folded, ...Object.fromEntries(violated) },
      },
    };
  }

  /** The verdict of the message checker. */
  #verdictById(isFinished: boolean): RunFindings | undefined {
    const { messages } = this;
    if (messages === undefined) return undefined;
    messages.exemptUnrequiredDeliveries();
    const { findings, ...verdict } = messages.checker.verdict(isFinished);
    const end = { event: this.#options.event(), atUs: this.#history.context.nowUs() };
    // `at` is the event that shows a finding; undefined if only the end of the run shows it.
    const violations = findings
      .filter((finding) => finding.at !== undefined || this.#options.isBeyondBudget?.(finding) !== true)
      .filter(({ kind }) => !this.checksByPosition || (kind !== 'stuck' && (isFinished || !isMissingKind(kind))))
      .map(({ at, ...finding }) => ({
        ...finding,
        ...(at === undefined
          ? { ...end, description: finding.description + this.#expiredDeadlineText }
          : messages.momentOf(at)),
      }));
    return { ...verdict, violations };
  }

  /** Only counts: the properties have already reported what the cursors show. */
  #verdictOfCursors(): RunFindings {
    const { broadcasts, durability, context } = this.#history;
    const countsProbes = isLivenessProbe(this.violations[0]?.messageId ?? '');
    const sent = [...broadcasts.all].filter(
      ({ messageId, request }) => request !== undefined && (countsProbes || !isLivenessProbe(messageId)),
    );
    const confirmed = sent.filter(({ outcome }) => outcome === 'accepted').length;
    const hasRestarted = context.nodes.some(
      (node) => node?.role === 'replica' && this.#history.incarnationOf(node.id) > 1,
    );
    return {
      violations: [],
      counts: { sent: sent.length, confirmed, violated: {}, tolerated: {} },
      // A restart tests persistence too: a replica that lost messages reuses their positions, which is a violation.
      persistence: durability.hasReadableDisks || hasRestarted ? 'tested' : 'not-exercised',
      hasDelivered: sent.some(({ delivered }) => delivered),
    };
  }

  /**
   * Turns everything still pending into a violation. `limit` names the deadline, and is appended to the first
   * description.
   */
  onDeadline(limit?: string): void {
    this.#deadlineText = limit === undefined ? '' : `; ${limit}`;
    this.#expiredDeadlineText = this.#deadlineText;
    for (const property of this.#properties) property.onDeadline?.();
    this.#deadlineText = '';
  }

  /**
   * Whether the room's next message must be delivered to the client. Also true if the protocol does not report who
   * joins.
   */
  mustGetNextMessage(room: RoomId, client: NodeId): boolean {
    return this.#history.mustGetNextMessage(room, client);
  }

  /** Called after a sync or power loss, once the parser of the node's disk (its disk reader) has got the changes. */
  synced(node: NodeId): void {
    this.#history.durability.synced(node);
  }

  broadcast(node: NodeId, room: RoomId, messageId: MessageId): void {
    this.#history.broadcast(node, room, messageId);
    for (const property of this.#broadcastListeners) property.broadcast?.(node, room, messageId);
  }

  outcome(node: NodeId, room: RoomId, messageId: MessageId, outcome: Outcome, reason?: string): void {
    this.#history.outcome(node, room, messageId, outcome);
    for (const property of this.#outcomeListeners) property.outcome?.(node, room, messageId, outcome, reason);
  }

  delivered(node: NodeId, room: RoomId, position: number, message: Message): void {
    if (this.#hasPositions) this.#history.delivered(node, room, position, message);
    const listeners = this.#history.isExpectedNextEntry ? this.#fastPathDeliveredListeners : this.#deliveredListeners;
    for (const property of listeners) property.delivered?.(node, room, position, message);
    this.#missing?.delivered(node, room, message);
  }

  applied(node: NodeId, room: RoomId, position: number, message: Message): void {
    this.#history.applied(node, room, position, message);
    const listeners = this.#history.isExpectedNextEntry ? this.#fastPathAppliedListeners : this.#appliedListeners;
    for (const property of listeners) property.applied?.(node, room, position, message);
  }

  resumed(node: NodeId, room: RoomId, cursor: number): void {
    this.#history.resumed(node, room, cursor);
    for (const property of this.#properties) property.resumed?.(node, room, cursor);
  }

  /** Retention has removed these positions, so the client will not get them. */
  truncated(node: NodeId, room: RoomId, from: number, to: number): void {
    this.#history.truncated(node, room, from, to);
    for (const property of this.#properties) property.truncated?.(node, room, from, to);
  }

  connected(node: NodeId, gateway: NodeId): void {
    for (const property of this.#properties) property.connected?.(node, gateway);
  }

  disconnected(node: NodeId): void {
    for (const property of this.#properties) property.disconnected?.(node);
  }

  subscribed(node: NodeId, room: RoomId): void {
    for (const property of this.#properties) property.subscribed?.(node, room);
  }

  unsubscribed(node: NodeId, room: RoomId): void {
    for (const property of this.#properties) property.unsubscribed?.(node, room);
  }

  readStarted(node: NodeId, read: number, room: RoomId): void {
    this.#history.readStarted(node, read);
    for (const property of this.#properties) property.readStarted?.(node, read, room);
  }

  readReturned(
    node: NodeId,
    read: number,
    from: number,
    items: readonly Message[],
    head: number,
    oldest: number,
  ): void {
    this.#history.readReturned(node, read, from, items, head);
    for (const property of this.#properties) property.readReturned?.(node, read, from, items, head, oldest);
  }

  /** The replica has loaded the room up to `position` from a snapshot or its disk. */
  restored(node: NodeId, room: RoomId, position: number): void {
    this.#history.restored(node, room, position);
    for (const property of this.#properties) property.restored?.(node, room, position);
  }

  memberJoined(node: NodeId, room: RoomId, client: NodeId, request: MessageId, position: number): void {
    this.#history.memberJoined(node, room, client, request, position);
    for (const property of this.#properties) property.memberJoined?.(node, room, client, request, position);
  }

  memberLeft(node: NodeId, room: RoomId, client: NodeId, request: MessageId, position: number): void {
    this.#history.memberLeft(node, room, client, request, position);
    for (const property of this.#properties) property.memberLeft?.(node, room, client, request, position);
  }

  roomDeleted(node: NodeId, room: RoomId, position: number): void {
    this.#history.roomDeleted(node, room, position);
    for (const property of this.#properties) property.roomDeleted?.(node, room, position);
  }

  /** The room has moved to the shard of this node. */
  roomArrived(node: NodeId, room: RoomId, moveCount: number): void {
    for (const property of this.#properties) property.roomArrived?.(node, room, moveCount);
  }

  becameLeader(node: NodeId, shard: number, epoch: number): void {
    for (const property of this.#properties) property.becameLeader?.(node, shard, epoch);
  }

  printed(): void {}

  /** The node has reached a coverage point: rare code that some runs should reach. */
  sometimes(node: NodeId, name: string): void {
    for (const property of this.#properties) property.sometimes?.(node, name);
  }

  booted(node: NodeId, incarnation: number): void {
    this.#history.booted(node, incarnation);
    for (const property of this.#properties) property.booted?.(node, incarnation);
  }

  crashed(node: NodeId): void {
    this.#history.crashed(node);
    for (const property of this.#properties) property.crashed?.(node);
  }

  lostPower(node: NodeId): void {
    for (const property of this.#properties) property.lostPower?.(node);
  }

  paused(node: NodeId): void {
    for (const property of this.#properties) property.paused?.(node);
  }

  unpaused(node: NodeId): void {
    for (const property of this.#properties) property.unpaused?.(node);
  }

  /** The node runs, but too slowly or with a faulty disk or clock. */
  degraded(node: NodeId): void {
    for (const property of this.#properties) property.degraded?.(node);
  }

  recovered(node: NodeId): void {
    for (const property of this.#properties) property.recovered?.(node);
  }

  /** The node never restarts. */
  retired(node: NodeId): void {
    for (const property of this.#properties) property.retired?.(node);
    this.#history.retired(node);
  }

  outageStarted(outage: LinkOutage): void {
    for (const property of this.#properties) property.outageStarted?.(outage);
  }

  outageEnded(outage: LinkOutage): void {
    for (const property of this.#properties) property.outageEnded?.(outage);
  }

  requested(node: NodeId, operation: Operation): void {
    this.#history.requested(node, operation);
    for (const property of this.#properties) property.requested?.(node, operation);
  }

  /** All faults have ended. */
  healed(): void {
    for (const property of this.#properties) property.healed?.();
  }

  /** All expected deliveries and responses have arrived, or their deadline has passed. */
  settled(): void {
    this.#history.settled();
    for (const property of this.#properties) property.settled?.();
  }

  ended(): void {
    for (const property of this.#properties) property.ended?.();
  }

  contractBroken(node: NodeId, violation: ContractViolation): void {
    for (const property of this.#properties) property.contractBroken?.(node, violation);
  }
}

export interface PropertyCheckerOptions {
  readonly history: HistoryRecorder;
  readonly properties: readonly PropertyFactory[];
  readonly messages?: RunHistory | undefined;
  /** Default: true. False needs `messages`. */
  readonly checksByPosition?: boolean;
  /** Whether positions of deliveries are consecutive. Default: true. */
  readonly hasPositions?: boolean;
  /**
   * Whether something is late or missing because the run exceeded the fault budget: the disk damage that the protocol
   * claims to survive. Such a finding is dropped. Default: never.
   */
  isBeyondBudget?(finding: Finding): boolean;
  /** The number of the event that is being handled, from 1. */
  event(): number;
}
