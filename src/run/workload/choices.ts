/**
 * The decisions of a workload, with ids such as `broadcast #17 sender`. No decision depends on another: a sender, for
 * example, is drawn without regard to the room, and membership is checked later.
 */

import type { NodeId, Operation, RoomId, RoomSpec } from '../../contract/index.ts';
import type { Range, WorkloadPlan } from '../../scenario/types.ts';
import { type Decision, type Decisions, uniformBelow } from '../../simulator/random/index.ts';

export const wholePpm = 1_000_000;

export class WorkloadChoices {
  readonly #decisions: Decisions;
  readonly #clients: number;
  readonly #rooms: number;

  /** There must be at least one client and one room. */
  constructor(options: { readonly decisions: Decisions; readonly clients: number; readonly rooms: number }) {
    this.#decisions = options.decisions;
    this.#clients = options.clients;
    this.#rooms = options.rooms;
  }

  /**
   * Chooses an integer in the range. Without a seed, it is the middle of the range. An explicit override may be below
   * the range, down to 0.
   */
  inRange(decision: Decision, range: Range): number {
    const width = range.max - range.min + 1;
    const value = this.#decisions.decide(decision, middle(range), (word) => range.min + uniformBelow(word, width));
    return Math.min(Math.max(0, value), range.max);
  }

  /** Chooses a fraction in parts per million. */
  fractionPpm(decision: Decision, defaultPpm: number): number {
    const value = this.#decisions.decide(decision, defaultPpm, (word) => uniformBelow(word, wholePpm + 1));
    return Math.min(Math.max(0, value), wholePpm);
  }

  /** Chooses a client number, counting from 1. Without a seed, clients take turns. */
  client(decision: Decision, nth: number): number {
    return this.#oneOf(decision, nth, this.#clients);
  }

  /**
   * The number of the sending client. Default: each sender in turn. With `even`, all clients are equally likely. With
   * `skewed`, one client in eight sends half of the messages.
   */
  sender(decision: Decision, nth: number, senders: WorkloadPlan['senders']): number {
    if (senders === 'even') return this.client(decision, nth);
    if (senders === 'skewed') {
      return this.#decisions.decide(decision, roundRobin(nth, this.#clients), (word) => {
        const fraction = uniformBelow(word, wholePpm) / wholePpm;
        return 1 + Math.floor(fraction * fraction * fraction * this.#clients);
      });
    }
    const defaultSender = senders[roundRobin(nth, senders.length) - 1] as number;
    return this.#decisions.decide(
      decision,
      defaultSender,
      (word) => senders[uniformBelow(word, senders.length)] as number,
    );
  }

  /**
   * Chooses a room number, counting from 1. With `even`, all rooms are equally likely, and take turns without a seed.
   * With `first`, half of the draws give the first room, and the rest any room; without a seed, it is the first room.
   */
  room(decision: Decision, nth: number, rooms: WorkloadPlan['rooms']): number {
    if (rooms === 'even') return this.#oneOf(decision, nth, this.#rooms);
    return this.#decisions.decide(decision, 1, (word) =>
      Math.max(1, uniformBelow(word, 2 * this.#rooms) - this.#rooms + 1),
    );
  }

  #oneOf(decision: Decision, nth: number, count: number): number {
    return this.#decisions.decide(decision, roundRobin(nth, count), (word) => 1 + uniformBelow(word, count));
  }
}

/** Returns the middle of the range, rounded down. */
export function middle(range: Range): number {
  return Math.floor((range.min + range.max) / 2);
}

function roundRobin(nth: number, count: number): number {
  return ((nth - 1) % count) + 1;
}

/** The members of each room, assuming that each join and leave takes effect at once. Clients count from 1. */
export class Membership {
  readonly #members: Map<RoomId, Set<number>>;
  readonly #numbers: ReadonlyMap<NodeId, number>;
  readonly #clients: number;

  constructor(rooms: readonly RoomSpec[], clients: readonly NodeId[]) {
    this.#members = new Map(rooms.map(({ name, members }) => [name, new Set(members)]));
    this.#numbers = new Map(clients.map((node, index) => [node, index + 1]));
    this.#clients = clients.length;
  }

  /** Operations other than joins and leaves change nothing. */
  apply(node: NodeId, operation: Operation): void {
    if (operation.kind !== 'join' && operation.kind !== 'leave') return;
    const client = this.#numbers.get(node);
    if (client === undefined) return;
    const members = this.#members.getOrInsertComputed(operation.room, () => new Set());
    if (operation.kind === 'join') members.add(client);
    else members.delete(client);
  }

  isMember(room: RoomId, client: number): boolean {
    return this.#members.get(room)?.has(client) ?? false;
  }

  size(room: RoomId): number {
    return this.#members.get(room)?.size ?? 0;
  }

  /**
   * Returns the room member with client number `wanted`, or else the next higher one, wrapping around. So a change of
   * membership changes few choices. If `allowed` is given, only those clients count.
   */
  firstMemberFrom(room: RoomId, wanted: number, allowed?: ReadonlySet<number>): number | undefined {
    const members = this.#members.get(room);
    if (members === undefined) return undefined;
    if (members.has(wanted) && allowed?.has(wanted) !== false) return wanted;
    let firstMemberFrom: number | undefined;
    let shortest = Number.POSITIVE_INFINITY;
    for (const member of members) {
      const distance = wrapOneBased(member - wanted, this.#clients) % this.#clients;
      if (distance < shortest && allowed?.has(member) !== false) {
        firstMemberFrom = member;
        shortest = distance;
      }
    }
    return firstMemberFrom;
  }
}

/** Maps any number into 1 to `count`, wrapping around. */
export function wrapOneBased(number: number, count: number): number {
  return ((((number - 1) % count) + count) % count) + 1;
}
