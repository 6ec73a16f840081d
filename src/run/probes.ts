/**
 * Probes are messages that are broadcast after all faults have ended (*heal*), to show that a room works again. Under
 * atomic broadcast, one probe per member is enough.
 */
import type { ClusterStatus } from '../checker/index.ts';
import type { Guarantees, MessageId, NodeId, Outcome, Property, RoomId } from '../contract/index.ts';
import { formatDuration, type Scenario } from '../scenario/index.ts';
import type { Simulator } from '../simulator/index.ts';
import type { Checker } from './checker.ts';
import { describeStuckReason } from './describe.ts';
import type { FaultBudgetTracker } from './fault-budget.ts';
import type { Requests } from './requests.ts';
import type { Symptom } from './stuck.ts';
import { type PostHealOptions, probes, repeatedProbe } from './workload/index.ts';

/** Between heal and the first probe, and between two probes of a room, so that they do not race. */
export const probeGapUs = 20_000;

/** The parts of a run needed after heal: for probes, and to read every room's messages back. */
export interface PostHealContext {
  readonly simulator: Simulator;
  readonly checker: Checker;
  readonly status: ClusterStatus;
  /** Missing answers are excused if the run has more damage than the protocol claims to survive. */
  readonly budget: FaultBudgetTracker;
  readonly heal: Scenario['heal'];
  readonly guarantees: Guarantees;
  readonly requests: Requests;
  readonly roomMembers: PostHealOptions;
}

/** As a `Property`, it is called with the events of the run, such as the outcome of each message. */
export interface Probes extends Property {
  readonly isPending: boolean;
  start(): void;
  /** `stalledUs`: the time since the last progress. Probing ends when that time reaches `limitUs`. */
  repeat(stalledUs: number, limitUs: number): void;
  /** Ends the probing. If the run is stuck, returns what does not work. */
  giveUp(): Symptom | undefined;
}

export class SingleProbes implements Probes {
  readonly #context: PostHealContext;
  readonly #pending = new Map<MessageId, RoomId>();
  /** The sender of each pending probe that was refused. */
  readonly #refused = new Map<MessageId, NodeId>();
  readonly #usedRetries = new Set<string>();
  readonly #workingRooms = new Set<RoomId>();

  constructor(context: PostHealContext) {
    this.#context = context;
  }

  get isPending(): boolean {
    return this.#pending.size > 0;
  }

  start(): void {
    const { simulator, roomMembers, requests } = this.#context;
    const probeCounts = new Map<RoomId, number>();
    for (const { room, node, operation } of probes(roomMembers)) {
      const nth = (probeCounts.get(room) ?? 0) + 1;
      probeCounts.set(room, nth);
      this.#pending.set(operation.message.id, room);
      simulator.schedule(simulator.nowUs + nth * probeGapUs, () => {
        if (this.#pending.has(operation.message.id)) requests.perform(node, operation);
      });
    }
  }

  /**
   * A system with a backlog may refuse a probe. The client tries again when nothing else is pending, and a last time
   * after a stall of half of the time limit.
   */
  repeat(stalledUs: number, limitUs: number): void {
    if (this.#refused.size === 0) return;
    const { checker, requests } = this.#context;
    const isStalled = stalledUs * 2 >= limitUs;
    const when = isStalled ? 'stalled' : 'nothing due';
    if (this.#usedRetries.has(when) || (!isStalled && checker.pending() !== undefined)) return;
    this.#usedRetries.add(when);
    for (const [messageId, node] of [...this.#refused]) {
      const room = this.#pending.get(messageId);
      this.#refused.delete(messageId);
      if (room === undefined) continue;
      const operation = repeatedProbe(room, messageId);
      this.#pending.delete(messageId);
      this.#pending.set(operation.message.id, room);
      requests.perform(node, operation);
    }
  }

  /** The run is stuck if a room has accepted no probe. */
  giveUp(): Symptom | undefined {
    const { requests, budget } = this.#context;
    const pending = new Map(this.#pending);
    this.#pending.clear();
    for (const { node, operation } of requests.all) {
      if (operation.kind !== 'broadcast' || !pending.has(operation.message.id)) continue;
      const { room } = operation;
      if (this.#workingRooms.has(room) || budget.excuses({ nodes: [node], room })) continue;
      const awaited = [...pending].flatMap(([messageId, probed]) => (probed === room ? [messageId] : []));
      const reason = `liveness is undecided: ${room} accepts nothing ${describeStall(this.#context, room, awaited)}`;
      return { cause: 'probe-unaccepted', nodes: [node], reason };
    }
    return undefined;
  }

  outcome(node: NodeId, _room: RoomId, messageId: MessageId, outcome: Outcome): void {
    if (outcome === 'refused' && this.#pending.has(messageId)) this.#refused.set(messageId, node);
    const room = outcome === 'accepted' ? this.#pending.get(messageId) : undefined;
    if (room === undefined) return;
    this.#pending.delete(messageId);
    this.#workingRooms.add(room);
  }

  /** Nothing more is expected of a deleted room, except the outcomes of its broadcasts. */
  roomDeleted(_node: NodeId, room: RoomId): void {
    for (const [messageId, probed] of this.#pending) if (probed === room) this.#pending.delete(messageId);
  }
}

/**
 * Describes the time limit and, if deliveries are checked by sequence number (position), the state of the room's
 * replicas.
 */
export function describeStall(context: PostHealContext, room: RoomId, awaited: readonly MessageId[] = []): string {
  const { simulator, checker, status, heal } = context;
  const within = `within ${formatDuration(heal.withinUs)} after heal`;
  if (!checker.checksByPosition) return within;
  const state = describeStuckReason(room, awaited, status, (id) => simulator.node(id).name);
  // If `state` already says which client lacks a message, `checker.pending()` would only repeat it.
  const unfinished = status.unfinishedBroadcastIn(room, awaited);
  const namesClient = unfinished !== undefined && 'client' in unfinished && unfinished.client !== undefined;
  const due = namesClient ? undefined : checker.pending();
  return `${within}; ${state}${due === undefined ? '' : `; ${due}`}`;
}
