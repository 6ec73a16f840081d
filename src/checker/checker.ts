/**
 * Checks all properties during one run. Each event goes first to the history, then to every
 * property that listens for it, in their order. Violations are kept with the number and time of
 * their event.
 */
import type {
  ContractBreach,
  Finding,
  LinkOutage,
  Message,
  NodeId,
  Observations,
  Operation,
  Outcome,
  Property,
  PropertyContext,
  PropertyFactory,
  RoomId,
  Token,
  Violation,
  WorldEvents,
} from '../contract/index.ts';
import { getOrCreate } from '../contract/maps.ts';
import type { HistoryRecorder } from './history/history.ts';
import { CommonProperty } from './properties/context.ts';

/** How many violations of one clause are kept. */
const maxPerClause = 16;

/** The violations of a run, in order. A run that goes on after its first violation may have very many. */
class ViolationLog {
  readonly #violations: Violation[] = [];
  /** By clause, what its violations are about. */
  readonly #subjects = new Map<string, Set<string>>();

  get violations(): readonly Violation[] {
    return this.#violations;
  }

  /** Drops repetitions, and violations of a clause that already has the maximum. */
  add(violation: Violation): void {
    const name = `${violation.property}/${violation.clause}`;
    const subjects = getOrCreate(this.#subjects, name, () => new Set());
    const subject = subjectKey(violation);
    if (subjects.size === maxPerClause || subjects.has(subject)) return;
    subjects.add(subject);
    this.#violations.push(violation);
  }
}

function subjectKey({ room, position, token, nodes }: Finding): string {
  return `${room} ${position} ${position === undefined ? token : ''} ${nodes[0]}`;
}

export class PropertyChecker implements Observations, WorldEvents {
  /** Checks that are not possible because of missing observations: "persisted: …". */
  readonly notChecked: readonly string[];
  hasViolation = false;
  readonly #violationLog = new ViolationLog();
  /** Ends the next sentence, if a deadline is the reason. */
  #limit = '';
  readonly #history: HistoryRecorder;
  /** In the order in which they get events. The last one is the health of the cluster: the others see it before an event. */
  readonly #properties: Property[];
  #broadcastListeners: readonly Property[] = [];
  #outcomeListeners: readonly Property[] = [];
  #deliveredListeners: readonly Property[] = [];
  #routineDeliveredListeners: readonly Property[] = [];
  #appliedListeners: readonly Property[] = [];
  #routineAppliedListeners: readonly Property[] = [];

  constructor(options: PropertyCheckerOptions) {
    const { history } = options;
    this.#history = history;
    const notChecked: string[] = [];
    const properties = options.properties.map((factory) => {
      const context: PropertyContext = {
        ...history.context,
        history,
        reportViolation: (clause, finding) => {
          if (!Object.hasOwn(factory.clauses, clause)) {
            throw new Error(`property ${factory.name} reports the clause "${clause}", which it does not declare`);
          }
          if (factory.livenessClauses?.includes(clause) && options.isBeyondBudget?.(finding) === true) return;
          this.hasViolation = true;
          this.#violationLog.add({
            property: factory.name,
            clause,
            ...finding,
            sentence: `${finding.sentence}${this.#limit}`,
            event: options.event(),
            atUs: history.context.nowUs(),
          });
          this.#limit = '';
        },
      };
      for (const sentence of factory.notChecked?.(context) ?? []) notChecked.push(`${factory.name}: ${sentence}`);
      return factory.create(context);
    });
    this.#properties = [...properties, history.health];
    this.notChecked = notChecked;
    this.#updateListeners();
  }

  /** An observer gets the same events as the properties, after them. */
  addObserver(observer: Property): void {
    this.#properties.splice(-1, 0, observer);
    this.#updateListeners();
  }

  /** Most properties ignore the most frequent events, so each of these events has a list of its own. */
  #updateListeners(): void {
    const listeners = (name: keyof Property) => this.#properties.filter((property) => property[name] !== undefined);
    const hearsRoutine = (property: Property) => !(property instanceof CommonProperty);
    this.#broadcastListeners = listeners('broadcast');
    this.#outcomeListeners = listeners('outcome');
    this.#deliveredListeners = listeners('delivered');
    this.#routineDeliveredListeners = this.#deliveredListeners.filter(hearsRoutine);
    this.#appliedListeners = listeners('applied');
    this.#routineAppliedListeners = this.#appliedListeners.filter(hearsRoutine);
  }

  /** In order. Only the first few of each clause. */
  get violations(): readonly Violation[] {
    return this.#violationLog.violations;
  }

  /** The first thing that is still due after heal, if any. */
  pending(): string | undefined {
    for (const property of this.#properties) {
      const due = property.pending?.();
      if (due !== undefined) return due;
    }
    return undefined;
  }

  /** Time has run out: everything still due becomes a violation. `limit` ends the first sentence: which time, and what sets it. */
  onDeadline(limit?: string): void {
    this.#limit = limit === undefined ? '' : `; ${limit}`;
    for (const property of this.#properties) property.onDeadline?.();
    this.#limit = '';
  }

  /** Whether the room's next message is due to the client. Also true if the protocol does not report who joins. */
  isNextMessageDue(room: RoomId, client: NodeId): boolean {
    return this.#history.isNextMessageDue(room, client);
  }

  /** The disk reader of the node has every change of the latest sync or power loss. */
  synced(node: NodeId): void {
    this.#history.durability.synced(node);
  }

  broadcast(node: NodeId, room: RoomId, token: Token): void {
    this.#history.broadcast(node, room, token);
    for (const property of this.#broadcastListeners) property.broadcast?.(node, room, token);
  }

  outcome(node: NodeId, room: RoomId, token: Token, outcome: Outcome, reason?: string): void {
    this.#history.outcome(node, room, token, outcome);
    for (const property of this.#outcomeListeners) property.outcome?.(node, room, token, outcome, reason);
  }

  delivered(node: NodeId, room: RoomId, position: number, message: Message): void {
    this.#history.delivered(node, room, position, message);
    const listeners = this.#history.isRoutine ? this.#routineDeliveredListeners : this.#deliveredListeners;
    for (const property of listeners) property.delivered?.(node, room, position, message);
  }

  applied(node: NodeId, room: RoomId, position: number, message: Message): void {
    this.#history.applied(node, room, position, message);
    const listeners = this.#history.isRoutine ? this.#routineAppliedListeners : this.#appliedListeners;
    for (const property of listeners) property.applied?.(node, room, position, message);
  }

  resumed(node: NodeId, room: RoomId, cursor: number): void {
    this.#history.resumed(node, room, cursor);
    for (const property of this.#properties) property.resumed?.(node, room, cursor);
  }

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

  restored(node: NodeId, room: RoomId, position: number): void {
    this.#history.restored(node, room, position);
    for (const property of this.#properties) property.restored?.(node, room, position);
  }

  memberJoined(node: NodeId, room: RoomId, client: NodeId, request: Token, position: number): void {
    this.#history.memberJoined(node, room, client, request, position);
    for (const property of this.#properties) property.memberJoined?.(node, room, client, request, position);
  }

  memberLeft(node: NodeId, room: RoomId, client: NodeId, request: Token, position: number): void {
    this.#history.memberLeft(node, room, client, request, position);
    for (const property of this.#properties) property.memberLeft?.(node, room, client, request, position);
  }

  roomDeleted(node: NodeId, room: RoomId, position: number): void {
    this.#history.roomDeleted(node, room, position);
    for (const property of this.#properties) property.roomDeleted?.(node, room, position);
  }

  roomArrived(node: NodeId, room: RoomId, moveCount: number): void {
    for (const property of this.#properties) property.roomArrived?.(node, room, moveCount);
  }

  becameLeader(node: NodeId, shard: number, epoch: number): void {
    for (const property of this.#properties) property.becameLeader?.(node, shard, epoch);
  }

  printed(): void {}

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

  paused(node: NodeId): void {
    for (const property of this.#properties) property.paused?.(node);
  }

  unpaused(node: NodeId): void {
    for (const property of this.#properties) property.unpaused?.(node);
  }

  degraded(node: NodeId): void {
    for (const property of this.#properties) property.degraded?.(node);
  }

  recovered(node: NodeId): void {
    for (const property of this.#properties) property.recovered?.(node);
  }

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

  healed(): void {
    for (const property of this.#properties) property.healed?.();
  }

  settled(): void {
    this.#history.settled();
    for (const property of this.#properties) property.settled?.();
  }

  ended(): void {
    for (const property of this.#properties) property.ended?.();
  }

  contractBroken(node: NodeId, breach: ContractBreach): void {
    for (const property of this.#properties) property.contractBroken?.(node, breach);
  }
}

export interface PropertyCheckerOptions {
  readonly history: HistoryRecorder;
  readonly properties: readonly PropertyFactory[];
  /** Whether faults beyond the protocol's fault budget explain this finding of a liveness clause. Default: never. */
  isBeyondBudget?(finding: Finding): boolean;
  /** The number of the event that is being handled, from 1. */
  event(): number;
}
