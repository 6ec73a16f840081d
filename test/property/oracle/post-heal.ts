/** The end of a random history: heal, probes, everything due, and read-backs. */

import { Choices } from './choices.ts';
import type { Broadcast } from './clients.ts';
import type { Replica } from './cluster.ts';
import { isProbe } from './facts.ts';
import type { HistoryModel } from './model.ts';

export class PostHeal {
  readonly #model: HistoryModel;
  /** Heal does not cover it; it may do its part all the same, or not. */
  #leftBehind: Replica | undefined;

  constructor(model: HistoryModel) {
    this.#model = model;
  }

  settle(): void {
    const { all } = this.#model.clients;
    if (this.#model.choices.below(4) === 3) this.#leaveBehind();
    for (const replica of this.#model.cluster.replicas) {
      if (replica.isUp || replica === this.#leftBehind) continue;
      replica.isUp = true;
      replica.applied = 0;
      this.#model.boot(replica.id);
    }
    for (const client of all) if (!client.isUp) this.#model.clients.boot(client, this.#model.choices);
    this.#model.facts.push({ kind: 'healed' });
    for (const room of this.#model.rooms) {
      const prober = this.#model.choices.pick(this.#model.clients.members(room));
      if (prober !== undefined) this.#model.clients.ask(prober, room, `probe-${room}-c${prober.number}`);
    }
    for (const client of all) this.#model.clients.begin(client);
    for (const client of all) if (!client.isConnected) this.#model.clients.toggleSession(client);
    this.#appendAll();
    for (let round = 0; round < 8; round++) {
      const next = this.#model.choices.below(3);
      if (next === 0) this.#spread(1 + this.#model.choices.below(3));
      else if (next === 1) this.#model.resolve();
      else this.#model.read();
    }
    this.#spread(Number.POSITIVE_INFINITY);
    this.#acknowledgeAll();
    while (this.#model.reads.pending.length > 0) this.#model.finishRead(0);
    this.#model.facts.push({ kind: 'overdue' });
    this.#model.facts.push({ kind: 'settled' });
    for (const room of this.#model.rooms) this.#readBack(room);
  }

  #leaveBehind(): void {
    const { choices, cluster, facts } = this.#model;
    const replica = choices.pick(cluster.replicas.filter((each) => cluster.canSpare(each)));
    if (replica === undefined) return;
    if (replica.isUp && choices.once(2)) {
      replica.isUp = false;
      facts.push({ kind: 'crashed', node: replica.id });
    }
    facts.push({ kind: 'retired', node: replica.id });
    this.#leftBehind = replica;
  }

  #appendAll(): void {
    for (const client of this.#model.clients.all) {
      for (const room of client.places.keys()) {
        while (this.#model.clients.pendingRequests(client, room).length > 0)
          this.#model.clients.appendRequest(client, room);
      }
    }
    const isWanted = ({ message, sender, incarnation }: Broadcast) =>
      isProbe(message.id) || sender.isDurable || sender.incarnation === incarnation;
    for (
      let next = this.#model.clients.appendable.find(isWanted);
      next !== undefined;
      next = this.#model.clients.appendable.find(isWanted)
    ) {
      const { room, message } = next;
      this.#model.cluster.append({
        kind: 'message',
        room,
        message,
        position: this.#model.cluster.messages(room).length + 1,
      });
    }
  }

  /** What is in the log reaches everyone, or up to so much of it. */
  #spread(count: number): void {
    const isInPart = count !== Number.POSITIVE_INFINITY && this.#leftBehind?.isUp === true;
    const isDue = (replica: Replica) => replica !== this.#leftBehind || (isInPart && this.#model.choices.once(4));
    const replicas = this.#model.cluster.replicas.filter(isDue);
    for (const replica of replicas) this.#model.cluster.sync(replica, count);
    for (const replica of replicas) this.#model.cluster.apply(replica, count);
    for (const client of this.#model.clients.all) {
      for (const room of client.places.keys())
        this.#model.clients.deliver(client, room, count * 2, this.#model.choices);
      if (count === Number.POSITIVE_INFINITY) {
        for (const room of client.places.keys())
          this.#model.clients.deliver(client, room, count, new Choices(new Uint8Array()));
      }
    }
  }

  #acknowledgeAll(): void {
    for (const broadcast of this.#model.clients.broadcasts) {
      if (!this.#model.isPending(broadcast)) continue;
      const { room, message, sender } = broadcast;
      const hasFailed = broadcast.sender.failures > broadcast.failures;
      const outcome = this.#model.clients.isAppended(broadcast) ? 'acknowledged' : hasFailed ? 'unknown' : 'rejected';
      broadcast.hasOutcome = true;
      this.#model.facts.push({ kind: 'outcome', node: sender.id, room, messageId: message.id, outcome });
    }
  }

  #readBack(room: string): void {
    const reader = this.#model.choices.pick(this.#model.clients.members(room));
    const limit = 1 + this.#model.choices.below(6);
    let from: number | undefined = 1;
    while (reader !== undefined && from !== undefined) {
      this.#model.reads.start(reader, room, from, limit);
      from = this.#model.reads.finish(this.#model.reads.pending.length - 1, this.#model.choices);
    }
  }
}
