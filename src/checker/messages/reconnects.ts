/**
 * Decides whether a client should have got a message live, or by catching up after a reconnect. The history has no
 * socket events, so this is inferred from the client's joins, restarts and reported subscriptions, and from the faults
 * that break connections.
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

/** For this long after a reconnect, a client is assumed to be still catching up. */
const catchUpUs = 1_000_000;

/** Like a crash, these faults break a node's connections, or make the node time out and close them. */
const breakingFaults = ['disconnect', 'reset', 'broken-connection', 'link-outage'];

interface Absence {
  readonly startSeq: number;
  /** The first event that shows that the client is back. */
  readonly backSeq: number;
}

/** Caches results, so an instance is only valid until the history gets another event. */
export class Reconnects {
  readonly #facts: Facts;
  readonly #absences = new Map<Receiver, readonly Absence[]>();

  constructor(facts: Facts) {
    this.#facts = facts;
  }

  /** Whether the receiver was disconnected or catching up at any time between the message's send and `untilSeq`. */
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
      // Ignore the end of a stuck receiver's last subscription, because the checker ended it, and not the client.
      ...subscriptions.map(({ endSeq }) => endSeq).filter((seq) => seq < latest.leavingSeq),
    ];
    // A durable subscription outlasts its connections.
    const reportsConnections = subscriptions.length > 0 && this.#facts.guarantees.to !== 'subscribed';
    // A browser client reports only that it has opened the room, and not the reconnects of its underlying sockets.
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

  /** Returns the faults that can break the client's connections: its own, and those of the servers that it talks to. */
  #faultsOfConnections(receiver: Receiver, firstMessage: MessageRecord): readonly Fault[] {
    const { faults, clients } = this.#facts;
    return faults.on({ message: firstMessage, receivers: [receiver] }).filter((fault) => {
      const { scope, name, node, peers } = fault;
      if (scope !== 'crash' && !breakingFaults.includes(name)) return false;
      // A peer does not reconnect after an outage of its links, or after the crash of a server beside the peers.
      if ((name === 'link-outage' || scope === 'crash') && clients.isPeer(receiver.node)) return false;
      if (scope === 'client') return faults.hits(fault, receiver.node);
      const isBetweenServers = peers !== undefined;
      return !isBetweenServers && (node === undefined || faults.contacts.arePeers(receiver.node, node));
    });
  }
}
