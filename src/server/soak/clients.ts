/** The clients of a soak. They share a process and a history, so the order of their lines is the order in time. */
import { randomInt } from 'node:crypto';
import { makeMessage, type Protocol } from '../../contract/index.ts';
import { type ChatClient, connect } from '../client/index.ts';
import type { Config } from '../config.ts';
import type { HistoryFile } from '../history.ts';

const textOf = (user: string) => `Hello from ${user}`;

export class SoakClients {
  readonly outcomes = { accepted: 0, refused: 0, unknown: 0 };
  /** Messages are numbered from 1. */
  sent = 0;
  newestAccepted = 0;
  /** By user, the ids of the messages that it was shown. */
  readonly #shown = new Map<string, Set<string>>();
  /** The ids of all messages that were accepted or shown. */
  readonly #due = new Set<string>();
  readonly #clients: ChatClient[] = [];
  readonly #config: Config;
  readonly #history: HistoryFile;
  readonly #protocol: Protocol | undefined;

  constructor(config: Config, history: HistoryFile, protocol: Protocol | undefined) {
    this.#config = config;
    this.#history = history;
    this.#protocol = protocol;
    // Every user is a member from the start. So the judge expects all messages, also of a user who connects late.
    for (const node of Object.keys(config.users))
      for (const room of config.topology.rooms) history.write({ event: 'joined', node, room });
  }

  get unanswered(): number {
    return Object.values(this.outcomes).reduce((rest, count) => rest - count, this.sent);
  }

  get undelivered(): number {
    return [...this.#shown.values()].reduce((sum, { size }) => sum + this.#due.size - size, 0);
  }

  /** @throws Error if no gateway answers. */
  async connect(user: string, url: readonly string[]): Promise<void> {
    const shown = new Set<string>();
    this.#shown.set(user, shown);
    const client = await connect({
      url,
      token: this.#config.users[user]!.token,
      ...(this.#protocol && { protocol: this.#protocol }),
      observer: this.#history.observer(user, (id) => makeMessage(id, textOf(user))),
      onMessage: ({ id }) => {
        shown.add(id);
        this.#due.add(id);
      },
    });
    this.#clients.push(client);
  }

  sendOne(): void {
    const client = this.#clients[randomInt(this.#clients.length)]!;
    void this.#send(client, client.rooms[randomInt(client.rooms.length)]!);
  }

  /** One message from each client to each room. */
  sendEverywhere(): void {
    for (const client of this.#clients) for (const room of client.rooms) void this.#send(client, room);
  }

  close(): void {
    for (const client of this.#clients) client.close();
  }

  async #send(client: ChatClient, room: string): Promise<void> {
    const number = ++this.sent;
    const { id, outcome } = await client.send(room, textOf(client.user));
    this.outcomes[outcome]++;
    if (outcome !== 'accepted') return;
    this.#due.add(id);
    this.newestAccepted = Math.max(this.newestAccepted, number);
  }
}
