/**
 * Tracks the state of a protocol's replicas: their logs, disks, voters and health. Nothing is checked here. The
 * invariants get each event before this class does, so they see the state from before the event.
 */

import { messageIdOf } from '../../contract/bytes/index.ts';
import type { History, Message, NodeId, Operation, Property, RoomId } from '../../contract/index.ts';
import type { Leaders } from '../leaders.ts';
import type { CheckerFacts } from '../run-facts.ts';
import { Quorums } from './connectivity.ts';
import { QuorumDurability, Voters } from './durability.ts';
import { ClusterHealth } from './health.ts';
import { RoomLog } from './room-log.ts';

export class ObservedCluster implements History, Property {
  /** The time at which the protocol last reported progress in any room, by calling `PropertyContext.progressed`. */
  progressedUs = 0;
  hasReplicaCrashed = false;
  readonly facts: CheckerFacts;
  readonly leaders: Leaders;
  readonly health: ClusterHealth;
  readonly durability: QuorumDurability;
  readonly voters: Voters;
  readonly quorums: Quorums;
  readonly #logs = new Map<RoomId, RoomLog>();
  /** A one-entry cache, because most events are about the same room as the previous event. */
  #latestLog = new RoomLog('');
  readonly #incarnations: Int32Array;
  readonly #isUp: Uint8Array;
  readonly #retired = new Set<NodeId>();

  constructor(facts: CheckerFacts, leaders: Leaders) {
    const { nodes, rooms, observes, hasConsecutivePositions } = facts;
    this.facts = facts;
    this.leaders = leaders;
    this.health = new ClusterHealth(facts);
    this.durability = new QuorumDurability(nodes);
    this.voters = new Voters(nodes, this.durability);
    this.quorums = new Quorums(nodes, this.health.connectivity, this.voters);
    this.#incarnations = new Int32Array(nodes.length);
    this.#isUp = new Uint8Array(nodes.length);
    for (const { name } of rooms) this.log(name).exists = true;
    if (!hasConsecutivePositions || observes.has('applied')) return;
    const assignPosition: Property['delivered'] = (_client, room, position, { bytes }) => {
      const log = this.log(room);
      if (log.messageAt(position) === undefined) log.assign(position, messageIdOf(bytes));
    };
    this.delivered = assignPosition;
  }

  /** If replicas do not report `applied` events, the log is reconstructed from the clients' deliveries. */
  readonly delivered?: NonNullable<Property['delivered']>;

  get logs(): Iterable<RoomLog> {
    return this.#logs.values();
  }

  /** Whether replicas may legitimately have lost state: one has crashed, and the system does not claim persistence. */
  get mayHaveForgotten(): boolean {
    return this.hasReplicaCrashed && !this.facts.guarantees.persisted;
  }

  /** Creates the log if there is none. */
  log(name: RoomId): RoomLog {
    if (this.#latestLog.name !== name) this.#latestLog = this.#logs.getOrInsertComputed(name, () => new RoomLog(name));
    return this.#latestLog;
  }

  /** Returns the oldest log position that the retention policy must still keep. */
  oldestRetained({ length }: RoomLog): number {
    return Math.max(1, length - this.facts.retention + 1);
  }

  /**
   * Since when the client has been connected to a server that can reach a quorum of the room's replicas, and the other
   * tiers have worked. `Infinity` if that is not so now.
   */
  reachableSinceUs(client: NodeId, room: RoomId): number {
    const { connectivity, sessions } = this.health;
    const log = this.log(room);
    const gateway = sessions.gatewayOf(client);
    const sinceUs = Math.max(
      log.progressedUs,
      sessions.connectedSinceUs(client),
      sessions.wantsConnectionSinceUs(client),
      connectivity.runningSinceUs(client),
      connectivity.runningSinceUs(gateway),
      connectivity.linkUpSinceUs(client, gateway),
    );
    // Skip the slow quorum search if the client has not been connected for long enough for any delivery to be late.
    if (this.facts.nowUs() - sinceUs <= this.facts.deadlines.deliveryUs) return sinceUs;
    // Without gateways, clients talk to the replicas.
    const sender = this.facts.nodes[gateway]?.role === 'replica' ? client : gateway;
    return Math.max(sinceUs, this.quorums.reachableSinceUs(log, sender), connectivity.tiersWorkSinceUs(client));
  }

  progressed(room: RoomId): void {
    this.progressedUs = this.facts.nowUs();
    this.log(room).progressedUs = this.progressedUs;
  }

  applied(node: NodeId, room: RoomId, position: number, { bytes }: Message): void {
    const log = this.log(room);
    if (position > log.length) this.durability.onFirstApplied(node, room);
    const isReplaced = () => position <= log.length && log.messageAt(position) !== messageIdOf(bytes);
    const isForgotten = () => isReplaced() && !log.isInMemory(position);
    if (this.mayHaveForgotten && isForgotten()) log.forgetFrom(position);
    if (log.messageAt(position) === undefined) log.assign(position, messageIdOf(bytes));
    log.advance(node, position);
  }

  restored(node: NodeId, room: RoomId, position: number): void {
    this.log(room).advance(node, position);
  }

  memberJoined(_node: NodeId, room: RoomId): void {
    this.log(room).exists = true;
  }

  requested(_node: NodeId, operation: Operation): void {
    if ('room' in operation) this.log(operation.room);
    if (operation.kind !== 'command') return;
    for (const value of Object.values(operation.arguments).sort()) {
      const log = this.#logs.get(String(value));
      if (log !== undefined) log.isNamedByCommand = true;
    }
  }

  booted(node: NodeId, incarnation: number): void {
    this.#incarnations[node] = incarnation;
    this.#isUp[node] = 1;
  }

  crashed(node: NodeId): void {
    this.#isUp[node] = 0;
    if (this.facts.nodes[node]?.role !== 'replica') return;
    this.hasReplicaCrashed = true;
    for (const log of this.#logs.values()) log.crashed(node);
  }

  retired(node: NodeId): void {
    this.#retired.add(node);
  }

  isRetired(node: NodeId): boolean {
    return this.#retired.has(node);
  }

  lengthOf(room: RoomId): number {
    return this.#logs.get(room)?.length ?? 0;
  }

  incarnationOf(node: NodeId): number {
    return this.#incarnations[node] ?? 0;
  }

  isUp(node: NodeId): boolean {
    return this.#isUp[node] === 1;
  }
}
