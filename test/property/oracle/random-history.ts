/**
 * Random valid histories, made by a small model of clients and replicas. They have crashes and restarts, snapshots,
 * joins and leaves, retries, unknown outcomes, changes of leaders and voters, retention and reads. Then come
 * heal, probes and final reads.
 */

import { Choices } from './choices.ts';
import type { History } from './facts.ts';
import { HistoryModel } from './model.ts';
import { PostHeal } from './post-heal.ts';

/** The valid history that these choices make. */
export function validHistory(bytes: Uint8Array): History {
  const choices = new Choices(bytes);
  const model = new HistoryModel(choices);
  const chaos = new Chaos(model);
  const steps = 2 + choices.below(16);
  for (let step = 0; step < steps && !choices.isOver; step++) chaos.act();
  new PostHeal(model).settle();
  return { setup: model.setup, facts: model.facts };
}

/** What happens before heal. */
class Chaos {
  readonly #model: HistoryModel;

  constructor(model: HistoryModel) {
    this.#model = model;
  }

  /** One of the steps below, chosen by weight. */
  act(): void {
    const acts: readonly (readonly [times: number, act: () => void])[] = [
      [5, () => this.#model.broadcast()],
      [3, () => this.#model.append()],
      [1, () => this.#model.cluster.sync(this.#model.replica(), 1 + this.#model.choices.below(4))],
      [2, () => this.#model.commit()],
      [3, () => this.#model.apply()],
      [4, () => this.#deliver()],
      [8, () => this.#progress()],
      [3, () => this.#model.resolve()],
      [3, () => this.#toggleClient()],
      [1, () => this.#toggleSession()],
      [2, () => this.#toggleReplica()],
      [3, () => this.#want()],
      [2, () => this.#appendRequests()],
      [3, () => this.#model.read()],
      [1, () => this.#model.cluster.lead(this.#model.choices)],
      [1, () => this.#model.cluster.vote(this.#model.choices)],
      [4, () => this.#restore()],
    ];
    const table = acts.flatMap(([times, act]) => Array.from({ length: times }, () => act));
    this.#model.choices.pick(table)?.();
  }

  #want(): void {
    const client = this.#model.client();
    const room = this.#model.room();
    if (client !== undefined && this.#model.clients.pendingRequests(client, room).length === 0) {
      this.#model.clients.wantOther(client, room);
    }
  }

  #appendRequests(): void {
    const room = this.#model.room();
    for (const client of this.#model.clients.all) this.#model.clients.appendRequest(client, room);
  }

  #deliver(): void {
    const client = this.#model.client();
    if (client !== undefined)
      this.#model.clients.deliver(client, this.#model.room(), 1 + this.#model.choices.below(3), this.#model.choices);
  }

  /** One message, from its asking to its delivery by some. */
  #progress(): void {
    if (this.#model.choices.once(2)) this.#model.broadcast();
    this.#model.append();
    this.#model.commit();
    if (this.#model.choices.once(3)) this.#model.resolve();
    if (!this.#model.choices.once(6)) this.#model.apply();
    if (this.#model.choices.once(3)) this.#model.resolve();
    for (const client of this.#model.clients.all) {
      if (!client.isUp || this.#model.choices.once(3)) continue;
      for (const room of client.places.keys()) this.#model.clients.deliver(client, room, 2, this.#model.choices);
    }
  }

  #toggleClient(): void {
    const client = this.#model.choices.pick(this.#model.clients.all)!;
    if (!client.isUp) {
      this.#model.clients.boot(client, this.#model.choices);
      if (!this.#model.choices.once(3)) this.#model.clients.toggleSession(client);
      return;
    }
    this.#model.clients.crash(client);
  }

  #toggleSession(): void {
    const client = this.#model.client();
    if (client !== undefined) this.#model.clients.toggleSession(client);
  }

  #toggleReplica(): void {
    const replica = this.#model.choices.pick(this.#model.cluster.replicas)!;
    replica.isUp = !replica.isUp;
    if (!replica.isUp) {
      this.#model.facts.push({ kind: 'crashed', node: replica.id });
      return;
    }
    this.#model.boot(replica.id);
    const had = replica.applied;
    replica.applied = 0;
    if (this.#model.choices.once(2))
      this.#model.cluster.restore(replica, this.#model.choices.below(had + 1), this.#model.choices.once(2));
    if (this.#model.choices.once(2)) this.#model.cluster.apply(replica, had);
  }

  #restore(): void {
    const behind = this.#model.cluster.replicas.filter(
      ({ isUp, applied }) => isUp && applied < this.#model.cluster.applied,
    );
    const replica = this.#model.choices.pick(behind);
    if (replica !== undefined) {
      const missing = this.#model.cluster.applied - replica.applied;
      this.#model.cluster.restore(
        replica,
        this.#model.cluster.applied - this.#model.choices.below(missing),
        this.#model.choices.once(2),
      );
      return;
    }
    const full = this.#model.choices.pick(this.#model.cluster.replicas.filter(({ isUp }) => isUp));
    if (full !== undefined) this.#model.cluster.snapshot(full);
  }
}
