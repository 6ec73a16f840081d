/**
 * Decides whether a client had to catch up with a message, or was to get it live. The history has no sockets. It has
 * the client's joins, restarts and reported subscriptions, and the faults that end connections.
 *
 * 1. c2 is disconnected from 2 s to 4 s, and reports no subscriptions.
 * 2. c2 gets a message at 5 s. That delivery shows that c2 is back.
 * 3. c2 counts as reconnected for messages that are sent before 6 s, and as connected for later ones.
 */
import { itemAt } from '../../base/lists.ts';
import { getOrCreate } from '../../base/maps.ts';
import type { Facts } from './exemptions.ts';
import type { Fault } from './fault-log.ts';
import { type MessageRecord, never, type Receiver, type Room } from './records.ts';

/** A client catches up within this time after it is back. */
const catchUpUs = 1_000_000;

/** Like a crash, these faults end the connections of a node, or make it give them up. */
const breakingFaults = ['disconnect', 'reset', 'broken-connection', 'link-outage'];

interface Absence {
  readonly startSeq: number;
  /** The first event that shows that the client is back. */
  readonly backSeq: number;
}

/** For one pass over the history so far. */
export class Reconnects {
  readonly #facts: Facts;
  readonly #absences = new Map<Receiver, readonly Absence[]>();

  constructor(facts: Facts) {
    this.#facts = facts;
  }

  /** Whether the receiver was away or catching up at any time between the sending and `untilSeq`. */
  isAround({ room, sentSeq, sentUs }: MessageRecord, receiver: Receiver, untilSeq: number): boolean {
    const absences = getOrCreate(this.#absences, receiver, () => this.#absencesOf(receiver, room));
    return absences.some(({ startSeq, backSeq }) => {
      if (startSeq > untilSeq) return false;
      if (backSeq > sentSeq) return true;
      const backUs = this.#facts.timeOf(backSeq);
      return backUs !== undefined && sentUs !== undefined && sentUs < backUs + catchUpUs;
    });
  }

  #absencesOf(latest: Receiver, room: Room): readonly Absence[] {
    const memberships = [latest];
    for (const { previous } of memberships) if (previous !== undefined) memberships.push(previous);
    const subscriptions = memberships.flatMap((each) => each.subscriptions);
    const returnSeqs = subscriptions.map(({ startSeq }) => startSeq);
    for (const { node, deliveries, mayEcho } of memberships) {
      deliveries.forEach(({ sender }, seq) => {
        if (!mayEcho || sender !== node) returnSeqs.push(seq);
      });
    }
    returnSeqs.sort((one, other) => one - other);
    const reportedSeqs = [
      ...(this.#facts.clients.interruptionSeqs.get(latest.node) ?? []),
      // The checker itself ends the last subscription of a receiver that is stuck.
      ...subscriptions.map(({ endSeq }) => endSeq).filter((seq) => seq < latest.leavingSeq),
    ];
    // A durable subscription outlasts its connections.
    const reportsConnections = subscriptions.length > 0 && this.#facts.guarantees.to !== 'subscribed';
    // A page reports that it has opened the room, and nothing about the connections behind it.
    const reportsReturns = reportsConnections && reportedSeqs.length > 0;
    const faults = this.#faultsOfConnections(latest, itemAt(room.messages, 0)).filter(({ scope, name }) => {
      // An SDK that reconnects by itself does not report that, even if it has reported a leave or a restart.
      if (name === 'disconnect' || !reportsConnections) return true;
      return scope === 'crash' && !reportsReturns;
    });
    return [...reportedSeqs.map((seq) => ({ startSeq: seq, endSeq: seq })), ...faults].map(({ startSeq, endSeq }) => ({
      startSeq,
      backSeq: returnSeqs.find((seq) => seq >= endSeq) ?? never,
    }));
  }

  /** Those of the client, and of the servers that it talks to. */
  #faultsOfConnections(receiver: Receiver, firstMessage: MessageRecord): readonly Fault[] {
    const { faults } = this.#facts;
    return faults.on({ message: firstMessage, receivers: [receiver] }).filter((fault) => {
      const { scope, name, node, peers } = fault;
      if (scope !== 'crash' && !breakingFaults.includes(name)) return false;
      if (scope === 'client') return faults.hits(fault, receiver.node);
      const isBetweenServers = peers !== undefined;
      return !isBetweenServers && (node === undefined || faults.contacts.arePeers(receiver.node, node));
    });
  }
}
