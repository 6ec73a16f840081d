/** A message system that keeps the given guarantees, and uses every freedom that they leave. Choices drive it. */
import type { HistoryEvent, HistoryFact } from '../../../../src/checker/index.ts';
import type { Guarantees } from '../../../../src/contract/index.ts';
import type { Choices } from '../choices.ts';

export const room = 'general';
export const latencyLimitUs = 1_000_000;
/** `heal.within`: longer than one idle time of the system, and shorter than two. */
export const recoveryLimitUs = 3_500_000;

/** Each history ends with these messages of client 1, long after the last fault. */
export const calmMessages = ['before', 'calm', 'after'] as const;

const server = 9;

interface Message {
  readonly id: string;
  readonly sender: number;
  isAbandoned: boolean;
}

interface Client {
  readonly node: number;
  isMember: boolean;
  isOnline: boolean;
  /** Under `to: subscribed`: the server keeps messages for the client. */
  isSubscribed: boolean;
  queue: Message[];
  /** The latest job of a worker, whose acknowledgement a fault may take. */
  job?: Message | undefined;
}

export class System {
  readonly #events: HistoryEvent[] = [];
  readonly #guarantees: Guarantees;
  readonly #choices: Choices;
  readonly #clients: Client[] = [1, 2, 3, 4].map((node) => ({
    node,
    isMember: false,
    isOnline: true,
    isSubscribed: false,
    queue: [],
  }));
  readonly #hasEcho: boolean;
  readonly #reportsSubscriptions: boolean;
  readonly #dropsWhileOffline: boolean;
  #inbox: Message[] = [];
  #log: Message[] = [];
  #nowUs = 0;

  constructor(guarantees: Guarantees, choices: Choices) {
    this.#guarantees = guarantees;
    this.#choices = choices;
    this.#hasEcho = !guarantees.order.includes('total') && guarantees.to !== 'one' && choices.once(3);
    this.#reportsSubscriptions = choices.once(2);
    this.#dropsWhileOffline = guarantees.to === 'connected' || guarantees.delivery === 'at-most-once';
  }

  run(): HistoryEvent[] {
    const hasFaults = !this.#choices.once(4);
    for (const client of this.#clients.slice(0, 3)) this.#toggleMembership(client);
    for (let steps = this.#choices.below(50); steps > 0; steps--) this.#step(hasFaults);
    for (const client of this.#clients) this.#connect(client);
    for (const client of this.#clients) if (!client.isSubscribed) this.#toggleSubscription(client);
    // A message to each client shows that the faults are over. The last client is no consumer of a queue.
    const isQueue = this.#guarantees.to === 'one';
    if (isQueue && this.#clients[3]!.isMember) this.#toggleMembership(this.#clients[3]!);
    for (const ids of [[], isQueue ? ['r1', 'r2', 'r3'] : ['r1'], calmMessages]) {
      for (const id of ids) this.#send(this.#clients[0]!, id);
      this.#idle();
    }
    if (this.#guarantees.to === 'members' && this.#choices.once(2)) {
      const items = this.#log.map(({ id }) => ({ message: id, content: 'as sent' }));
      this.#add({ type: 'read', node: 1, room, extent: 'final', startedSeq: this.#events.length, items });
    }
    return this.#events;
  }

  #step(hasFaults: boolean): void {
    const client = this.#choices.pick(this.#clients)!;
    const action = this.#choices.below(hasFaults ? 24 : 18);
    if (action < 4) this.#send(client, `m${this.#events.length}`, action === 3);
    else if (action < 8) this.#process(this.#choices.once(8));
    else if (action < 15) this.#deliver(client);
    else if (action < 16) this.#idle();
    else if (action < 17 && this.#guarantees.to === 'subscribed') this.#toggleSubscription(client);
    else if (action < 18) this.#toggleMembership(this.#clients[3]!);
    else if (action < 20) this.#connect(client);
    else if (action < 21) this.#disconnect(client);
    else if (action < 22) this.#restart(client);
    else if (action < 23) this.#crash();
    else this.#losePacket(client);
  }

  #add(fact: HistoryFact): void {
    this.#nowUs += 100;
    this.#events.push({ seq: this.#events.length, atUs: this.#nowUs, ...fact });
  }

  /** A sender that `forgets` reports the outcome as unknown at once, as a client of core NATS does. */
  #send({ node, isMember, isOnline }: Client, id: string, forgets = false): void {
    if (!isMember || !isOnline) return;
    this.#inbox.push({ id, sender: node, isAbandoned: forgets });
    this.#add({ type: 'sent', node, room, message: id, content: 'as sent' });
    if (this.#hasEcho) this.#add({ type: 'delivered', node, room, message: id, content: 'as sent' });
    if (forgets) this.#add({ type: 'outcome', message: id, outcome: 'unknown' });
  }

  /** Removes any message that may overtake those before it. */
  #take(queue: Message[]): Message | undefined {
    const picked = this.#choices.pick(queue);
    const keepsOrder = this.#guarantees.order.includes('per-sender') || calmMessages.some((id) => id === picked?.id);
    const index = queue.findIndex(
      (each) => each === picked || (keepsOrder && each.sender === picked?.sender && !each.isAbandoned),
    );
    return queue.splice(index, 1)[0];
  }

  #process(rejects: boolean): void {
    const message = this.#take(this.#inbox);
    if (message === undefined) return;
    if (!message.isAbandoned || rejects || this.#choices.once(2))
      this.#add({ type: 'outcome', message: message.id, outcome: rejects ? 'rejected' : 'acknowledged' });
    if (rejects) return;
    this.#log.push(message);
    const receivers = this.#guarantees.to === 'one' ? [this.#clients[this.#log.length % 3]!] : this.#clients;
    for (const { node, isMember, isOnline, isSubscribed, queue } of receivers) {
      const isEchoed = this.#hasEcho && node === message.sender;
      if (isMember && isSubscribed && !isEchoed && (isOnline || !this.#dropsWhileOffline)) queue.push(message);
    }
  }

  #deliver(client: Client): void {
    const { node, isOnline, queue } = client;
    if (!isOnline || queue.length === 0) return;
    const message = (this.#guarantees.order.includes('total') ? queue.shift() : this.#take(queue))!;
    this.#add({ type: 'delivered', node, room, message: message.id, content: 'as sent' });
    if (this.#guarantees.delivery !== 'at-least-once') return;
    const isQueue = this.#guarantees.to === 'one';
    if (isQueue) client.job = message;
    if ((!isQueue || message.isAbandoned) && this.#choices.once(8)) queue.push(message);
  }

  #requeue({ job }: Client): void {
    if (job !== undefined && this.#choices.once(2)) this.#clients[this.#choices.below(3)]!.queue.push(job);
  }

  #idle(): void {
    while (this.#inbox.length > 0) this.#process(false);
    for (const client of this.#clients) while (client.isOnline && client.queue.length > 0) this.#deliver(client);
    this.#nowUs += 2 * latencyLimitUs;
  }

  #toggleMembership(client: Client): void {
    if (!client.isOnline) return;
    client.isMember = !client.isMember;
    client.queue = [];
    this.#add({ type: client.isMember ? 'joined' : 'left', node: client.node, room });
    client.isSubscribed = true;
    this.#report('subscribed', client);
  }

  /** A client that unsubscribes may still get what was queued, but need not. */
  #toggleSubscription(client: Client): void {
    if (!client.isOnline || !client.isMember || !this.#reportsSubscriptions) return;
    client.isSubscribed = !client.isSubscribed;
    if (this.#choices.once(2) && !client.isSubscribed) client.queue = [];
    this.#report(client.isSubscribed ? 'subscribed' : 'unsubscribed', client);
  }

  #report(type: 'subscribed' | 'unsubscribed', { node, isMember }: Client): void {
    if (this.#reportsSubscriptions && isMember) this.#add({ type, node, room });
  }

  #connect(client: Client): void {
    if (client.isOnline) return;
    client.isOnline = true;
    this.#add({ type: 'recovered', scope: 'client', node: client.node });
    if (client.isSubscribed) this.#report('subscribed', client);
  }

  #disconnect(client: Client): void {
    if (!client.isOnline) return;
    client.isOnline = false;
    this.#add({ type: 'fault', scope: 'client', node: client.node });
    if (this.#guarantees.to !== 'subscribed') this.#report('unsubscribed', client);
    this.#abandon(this.#inbox.filter(({ sender }) => sender === client.node));
    if (this.#dropsWhileOffline) client.queue = [];
    this.#requeue(client);
  }

  /** The senders give up. Each message may still reach the server. */
  #abandon(messages: readonly Message[]): void {
    for (const message of messages) {
      message.isAbandoned = true;
      this.#add({ type: 'outcome', message: message.id, outcome: 'unknown' });
      if (this.#choices.once(2)) this.#inbox = this.#inbox.filter((each) => each !== message);
    }
  }

  #restart(client: Client): void {
    const isDurable = this.#choices.once(2);
    this.#disconnect(client);
    this.#add({ type: 'restarted', node: client.node, isDurable });
    // A duplicate is new to a client that has lost its memory, so it must come in order.
    if (!isDurable) client.queue.sort((a, b) => this.#log.indexOf(a) - this.#log.indexOf(b));
    const replays = this.#guarantees.to === 'members' || this.#guarantees.to === 'connected';
    if (!isDurable && client.isMember && !this.#hasEcho && replays) client.queue = [...this.#log];
  }

  #crash(): void {
    this.#add({ type: 'fault', scope: 'crash', node: server });
    this.#abandon(this.#inbox);
    if (!this.#guarantees.persisted) {
      this.#log = [];
      for (const client of this.#clients) client.queue = [];
    }
    for (const client of this.#clients) this.#requeue(client);
    this.#add({ type: 'recovered', scope: 'crash', node: server });
  }

  #losePacket({ queue }: Client): void {
    this.#add({ type: 'fault', scope: 'network' });
    if (this.#guarantees.delivery === 'at-most-once') queue.shift();
    this.#add({ type: 'recovered', scope: 'network' });
  }
}
