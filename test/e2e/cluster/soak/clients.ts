/** The clients of a soak test. They share a process and a history file, so their lines are in real-time order. */
import { randomInt } from 'node:crypto';
import { type ChatClient, connect } from '../../../../src/cluster/client/index.ts';
import type { ClusterConfig } from '../../../../src/cluster/config.ts';
import type { HistoryFile } from '../../../../src/cluster/history.ts';
import { makeMessage, type Protocol } from '../../../../src/contract/index.ts';

const textOf = (user: string) => `Hello from ${user}`;

export class SoakClients {
  /** How many sends were acknowledged, were rejected, or ended without the client learning which. */
  readonly outcomes = { acknowledged: 0, rejected: 0, unknown: 0 };
  /** Messages are numbered from 1. */
  sent = 0;
  /** The highest number of an acknowledged message. */
  highestAcknowledgedNumber = 0;
  /** For each user, the ids of the delivered messages. */
  readonly #delivered = new Map<string, Set<string>>();
  /** The ids of all messages that were acknowledged or delivered. Every user must get them. */
  readonly #expected = new Set<string>();
  readonly #clients: ChatClient[] = [];
  readonly #config: ClusterConfig;
  readonly #history: HistoryFile;
  readonly #protocol: Protocol | undefined;

  constructor(config: ClusterConfig, history: HistoryFile, protocol: Protocol | undefined) {
    this.#config = config;
    this.#history = history;
    this.#protocol = protocol;
    // Every user is a member from the start. So even a user who connects late must get all messages.
    for (const node of Object.keys(config.users))
      for (const room of config.topology.rooms) history.write({ event: 'joined', node, room });
  }

  get unanswered(): number {
    return Object.values(this.outcomes).reduce((rest, count) => rest - count, this.sent);
  }

  get undelivered(): number {
    return [...this.#delivered.values()].reduce((sum, { size }) => sum + this.#expected.size - size, 0);
  }

  /** @throws Error if no server at `url` answers. */
  async connect(user: string, url: readonly string[]): Promise<void> {
    const delivered = new Set<string>();
    this.#delivered.set(user, delivered);
    const client = await connect({
      url,
      token: this.#config.users[user]!.token,
      ...(this.#protocol && { protocol: this.#protocol }),
      // Writes the client's events to the history file. The callback rebuilds a sent message from its id.
      observer: this.#history.observer(user, (id) => makeMessage(id, textOf(user))),
      onMessage: ({ id }) => {
        delivered.add(id);
        this.#expected.add(id);
      },
    });
    this.#clients.push(client);
  }

  sendOne(): void {
    const client = this.#clients[randomInt(this.#clients.length)]!;
    void this.#send(client, client.rooms[randomInt(client.rooms.length)]!);
  }

  /** One message from each client to each room. */
  sendToAllRooms(): void {
    for (const client of this.#clients) for (const room of client.rooms) void this.#send(client, room);
  }

  close(): void {
    for (const client of this.#clients) client.close();
  }

  async #send(client: ChatClient, room: string): Promise<void> {
    const number = ++this.sent;
    const { id, outcome } = await client.send(room, textOf(client.user));
    this.outcomes[outcome]++;
    if (outcome !== 'acknowledged') return;
    this.#expected.add(id);
    this.highestAcknowledgedNumber = Math.max(this.highestAcknowledgedNumber, number);
  }
}
