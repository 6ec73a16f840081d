/** The state of a random history while it is made: its setup, clients and replicas, and the facts so far. */
import type { RoomId } from '../../../src/contract/index.ts';
import type { Choices } from './choices.ts';
import { type Broadcast, type Client, Clients } from './clients.ts';
import { Cluster, type Replica } from './cluster.ts';
import type { Fact, HistorySetup } from './facts.ts';
import { isProbe } from './facts.ts';
import { randomSetup } from './random-setup.ts';
import { Reads } from './reads.ts';

export class HistoryModel {
  readonly choices: Choices;
  readonly facts: Fact[] = [];
  readonly setup: HistorySetup;
  readonly cluster: Cluster;
  readonly clients: Clients;
  readonly reads: Reads;
  readonly rooms: readonly RoomId[];
  readonly #incarnations = new Map<number, number>();

  /** Everyone boots, and most clients connect. */
  constructor(choices: Choices) {
    this.choices = choices;
    const model = randomSetup(choices);
    this.setup = model.setup;
    this.rooms = this.setup.rooms.map(({ name }) => name);
    const emit = (fact: Fact) => {
      this.facts.push(fact);
    };
    this.cluster = new Cluster(this.setup, emit);
    this.clients = new Clients(model, this.cluster, emit);
    this.reads = new Reads(this.setup, this.cluster, emit);
    for (const { id, role } of this.setup.nodes) if (role !== 'client') this.boot(id);
    for (const client of this.clients.all) {
      this.clients.boot(client, choices);
      if (!choices.once(3)) this.clients.toggleSession(client);
    }
  }

  room(): RoomId {
    return this.choices.pick(this.rooms)!;
  }

  replica(): Replica {
    return this.choices.pick(this.cluster.replicas)!;
  }

  client(): Client | undefined {
    return this.choices.pick(this.clients.all.filter(({ isUp }) => isUp));
  }

  boot(node: number): void {
    const incarnation = (this.#incarnations.get(node) ?? 0) + 1;
    this.#incarnations.set(node, incarnation);
    this.facts.push({ kind: 'booted', node, incarnation });
  }

  append(): void {
    const broadcast = this.choices.pick(this.clients.appendable);
    if (broadcast === undefined) return;
    const { room, message } = broadcast;
    const position = this.cluster.messages(room).length + 1;
    this.cluster.append({ kind: 'message', room, message, position });
  }

  /** Everything in the log comes to a quorum. */
  commit(): void {
    const { entries, replicas } = this.cluster;
    const first = this.choices.below(replicas.length);
    for (let step = 0; step < replicas.length; step++) {
      if (this.cluster.committed === entries.length) return;
      this.cluster.sync(replicas[(first + step) % replicas.length]!, entries.length);
    }
  }

  apply(): void {
    this.commit();
    for (const replica of this.cluster.replicas) {
      if (replica.isUp && !this.choices.once(3)) this.cluster.apply(replica, 1 + this.choices.below(4));
    }
  }

  /** A pending broadcast gets its outcome. */
  resolve(): void {
    const pending = this.clients.broadcasts.filter((each) => this.isPending(each) && !isProbe(each.message.id));
    const broadcast = this.choices.pick(pending);
    if (broadcast === undefined) return;
    const { room, message, sender } = broadcast;
    const outcome = (word: 'acknowledged' | 'rejected' | 'unknown') => {
      broadcast.hasOutcome = true;
      this.facts.push({ kind: 'outcome', node: sender.id, room, messageId: message.id, outcome: word });
    };
    const isIn = (count: number) => this.cluster.messages(room, count).includes(message);
    const { applied, committed, entries } = this.cluster;
    // While nothing fails, nothing stays unknown.
    const hasFailed = broadcast.sender.failures > broadcast.failures;
    if (isIn(applied)) {
      outcome(hasFailed && this.choices.once(8) ? 'unknown' : 'acknowledged');
    } else if (isIn(committed) && this.choices.once(2)) {
      // The word of a quorum is enough, before any replica applies.
      const place = entries.findIndex((entry) => entry.kind === 'message' && entry.message === message);
      this.cluster.binding = Math.max(this.cluster.binding, place + 1);
      outcome('acknowledged');
    } else if (!this.clients.isAppended(broadcast) && this.choices.once(3)) {
      broadcast.isGivenUp = true;
      outcome('rejected');
    } else if (hasFailed && this.choices.once(2)) {
      outcome('unknown');
    }
  }

  /** A durable client knows after a restart what it was asked for, a volatile one does not. */
  isPending(broadcast: Broadcast): boolean {
    const { sender, isBegun, hasOutcome, incarnation } = broadcast;
    if (!isBegun || hasOutcome || !sender.isUp) return false;
    return sender.isDurable || incarnation === sender.incarnation;
  }

  read(): void {
    if (this.reads.pending.length === 0 || this.choices.once(3)) {
      const client = this.client();
      if (client !== undefined)
        this.reads.start(client, this.room(), 1 + this.choices.below(2), 1 + this.choices.below(4));
      return;
    }
    this.finishRead(this.choices.below(this.reads.pending.length));
  }

  /** Reads of a process that is gone are never returned. */
  finishRead(index: number): void {
    const { node, incarnation } = this.reads.pending[index]!;
    const reader = this.clients.all.find(({ id }) => id === node)!;
    if (reader.isUp && reader.incarnation === incarnation) this.reads.finish(index, this.choices);
    else this.reads.pending.splice(index, 1);
  }

  broadcast(): void {
    const client = this.client();
    const room = this.room();
    if (!client?.places.get(room)?.isWanted) return;
    this.clients.ask(client, room);
    if (!this.choices.once(6)) this.clients.begin(client);
  }
}
