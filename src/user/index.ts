/**
 * `tutti/user`: how a program talks to the simulator. A client program plays a user: tutti asks it to send messages,
 * and it reports what the application shows. Outside tutti, every function does nothing.
 * This folder also has `defineClient` for Python and Go; keep the three alike.
 */

/** The requests that `user.on` can handle, each with the argument of its listener. */
export interface UserRequests {
  /** Send this text unchanged. It begins with the id by which tutti recognizes the message. */
  readonly broadcast: { readonly room: string; readonly text: string };
  readonly join: { readonly room: string };
  readonly leave: { readonly room: string };
  /** The network is back, like a browser's event `online`. */
  readonly connect: object;
  /** The network is gone, and its connections are broken, like a browser's event `offline`. */
  readonly disconnect: object;
  /**
   * Load at most `limit` messages, beginning with the room's `from`th (1 is the oldest). Answer with `user.returned`,
   * and pass it the request's id, `read`.
   */
  readonly read: { readonly read: number; readonly room: string; readonly from: number; readonly limit: number };
  /** An operator's command from the scenario. The program defines its meaning. */
  readonly command: { readonly name: string; readonly arguments: Readonly<Record<string, unknown>> };
}

/** A message in the list that the user sees. `pending`: it is not settled yet, like a local echo. */
export type ListEntry = string | { readonly text: string; readonly pending?: boolean | undefined };

export interface ListOptions {
  /** The list reaches back to the start of the room: no older page is left to load. Default: false. */
  readonly fromStart?: boolean | undefined;
  /** Any JSON, such as reactions. A device must end with the same state as a new device of its user. */
  readonly state?: unknown;
}

export type UserListener<Kind extends keyof UserRequests> = (request: UserRequests[Kind]) => unknown;

type Listener = (request: never) => unknown;

/** The connection to the simulator, if the program runs in one. */
interface Simulation {
  /** tutti holds back the requests of a kind until a report `listens` names it. */
  subscribe(kind: string, listener: Listener): void;
  report(event: { readonly type: string } & Readonly<Record<string, unknown>>): void;
  assert(condition: unknown, description: string): void;
  /** `stack` gives the place in the user's code. */
  misused(description: string, stack?: string): void;
}

/** One user's part of that connection. */
type UserChannel = Pick<Simulation, 'subscribe' | 'report'>;

const simulationKey = Symbol.for('tutti.simulation');
const devicePath = '/dev/tutti';

/**
 * For a Node program (`run:` in the scenario), the simulator has set the global. All copies of this module share it.
 *
 * @internal
 */
export function simulation(): Simulation | undefined {
  if (!(simulationKey in globalThis)) Reflect.set(globalThis, simulationKey, openDevice());
  return Reflect.get(globalThis, simulationKey);
}

/**
 * For a Linux binary (`exec:` in the scenario), requests and reports are lines of JSON on a device file. This module
 * has no imports, so that browsers can load it.
 */
function openDevice(): Simulation | undefined {
  const fs = globalThis.process?.getBuiltinModule?.('node:fs');
  if (!fs?.existsSync(devicePath)) return undefined;
  const output = fs.openSync(devicePath, 'w');
  const withoutBigints = (_key: string, value: unknown) => (typeof value === 'bigint' ? String(value) : value);
  const report = (event: object) => fs.writeFileSync(output, `${JSON.stringify(event, withoutBigints)}\n`);
  let lines: NodeJS.EventEmitter | undefined;
  return {
    report,
    subscribe(kind, listener) {
      lines ??= readLines(fs.openSync(devicePath, 'r'));
      lines.on('line', (line: string) => {
        const { kind: requested, ...request } = JSON.parse(line);
        if (requested === kind) listener(request as never);
      });
    },
    assert(condition, description) {
      if (!condition) report({ type: 'unreachable', description });
    },
    misused: (description, stack) => report({ type: 'misused', description, stack }),
  };
}

function readLines(fd: number): NodeJS.EventEmitter {
  const { Socket } = process.getBuiltinModule('node:net');
  return process
    .getBuiltinModule('node:readline')
    .createInterface(new Socket({ fd, writable: false }))
    .setMaxListeners(0);
}

function listen(channel: UserChannel | undefined, kind: string, listener: Listener): void {
  channel?.subscribe(kind, listener);
  channel?.report({ type: 'listens', kind });
}

export const user = {
  /**
   * Calls the listener for each request of this kind.
   *
   * @example
   * user.on('broadcast', ({ room, text }) => socket.emit('say', room, text));
   */
  on<Kind extends keyof UserRequests>(kind: Kind, listener: UserListener<Kind>): void {
    listen(simulation(), kind, listener);
  },

  /**
   * The application shows a message. Report the user's own messages too. Only `acknowledged` acknowledges them.
   * `position` is the service's id for the message, if ids are ascending integers from 1. Gaps are allowed.
   *
   * @example
   * socket.on('message', ({ room, text, id }) => user.delivered(room, text, id));
   */
  delivered(room: string, text: string, position?: number | bigint | string): void {
    simulation()?.report({ type: 'delivered', room, text, position });
  },

  /**
   * The application shows this list of the room, oldest first. Call it after each change, instead of `delivered`. The
   * list may begin anywhere, and fill its gaps in any order.
   *
   * @example
   * store.subscribe(({ room, messages }) => user.shows(room, messages.map(({ text, id }) => ({ text, pending: !id }))));
   */
  shows(room: string, list: readonly ListEntry[], options?: ListOptions): void {
    const report = simulation() && reportOfList(room, { ...options, list });
    if (report !== undefined) simulation()?.report(report);
  },

  /**
   * The service has acknowledged the message. From now on, it must not lose it.
   *
   * @example
   * if (response.ok) user.acknowledged(text);
   */
  acknowledged(text: string): void {
    simulation()?.report({ type: 'acknowledged', text });
  },

  /**
   * The service has rejected the message permanently. Nobody may ever see it.
   *
   * @example
   * if (response.status === 429) user.rejected(text, 'rate limit');
   */
  rejected(text: string, reason?: string): void {
    simulation()?.report({ type: 'rejected', text, reason });
  },

  /**
   * Sending has failed, and the client gives up. The message may still arrive, but then for everyone.
   *
   * @example
   * await fetch(url, { method: 'POST', body: text }).catch(() => user.unknown(text));
   */
  unknown(text: string): void {
    simulation()?.report({ type: 'unknown', text });
  },

  /**
   * The service has acknowledged that this client gets the room's messages from now on.
   * Needed if the scenario's guarantees say `to: subscribed` or `to: connected`.
   *
   * @example
   * await redis.subscribe(room);
   * user.subscribed(room);
   */
  subscribed(room: string): void {
    simulation()?.report({ type: 'subscribed', room });
  },

  /**
   * The subscription has ended. Under `to: connected`, call this when its connection ends. Under `to: subscribed`, a
   * subscription outlives its connection.
   *
   * @example
   * redis.on('close', () => user.unsubscribed(room));
   */
  unsubscribed(room: string): void {
    simulation()?.report({ type: 'unsubscribed', room });
  },

  /**
   * Answers a `read` with the texts in their order. `length` is the number of messages in the room. Without it, a page
   * with fewer than `limit` texts is the last one.
   *
   * @example
   * user.on('read', async ({ read, room, from, limit }) => {
   *   user.returned(read, await redis.lrange(room, from - 1, from + limit - 2));
   * });
   */
  returned(read: number, texts: readonly string[], length?: number): void {
    if (typeof read !== 'number')
      misused('calls user.returned without the id of the read; pass the field `read` of the request');
    else simulation()?.report({ type: 'returned', read, texts, length });
  },
};

/**
 * An assertion. If the condition is false, the run has a violation. It does not throw.
 *
 * @example
 * always(next > cursor, 'the cursor only moves forward');
 */
export function always(condition: unknown, description: string): void {
  simulation()?.assert(condition, description);
}

/**
 * Marks a rare event that runs should reach. Reports say how often they did.
 *
 * @example
 * if (missed.length > 0) sometimes('caught-up');
 */
export function sometimes(name: string): void {
  simulation()?.report({ type: 'sometimes', name });
}

/**
 * If the program gets here, the run has a violation. It does not throw.
 *
 * @example
 * if (session === undefined) unreachable('a message arrived without a session');
 */
export function unreachable(description: string): void {
  simulation()?.assert(false, description);
}

/** Thrown by a client if the service has rejected a message or a change permanently. Nobody may ever see it. */
export class Rejected extends Error {
  override readonly name = 'Rejected';
}

export interface Population {
  /** The names of all users that may log in during the run, including the fresh clients of the final reads. */
  readonly names: readonly string[];
  readonly rooms: readonly string[];
}

export interface Login<Setup = unknown> {
  /** The user's name, such as `c1`. */
  readonly name: string;
  /** Unique for each client. It differs from `name` only for the further `devices` of a user. */
  readonly device: string;
  /** The client's rooms. After a join or a leave, the client connects again. */
  readonly rooms: readonly string[];
  /** The result of `setup`, which another client program may have defined. */
  readonly setup: Setup;
  /** Aborts when the connection is closed. */
  readonly signal: AbortSignal;
  /**
   * Reports that the connection has failed: `socket.on('error', lost).on('close', lost)`. With `reconnect: false` that
   * only ends the subscriptions, until the next `subscribed`.
   */
  lost(reason?: unknown): void;
}

export interface OutgoingMessage {
  readonly room: string;
  /** The first word of `text`. It is unique, and the same in each retry. */
  readonly id: string;
  readonly text: string;
  /** Aborts when the connection is closed. */
  readonly signal: AbortSignal;
}

export type Deletion = Omit<OutgoingMessage, 'text'>;

export interface Removal extends Pick<OutgoingMessage, 'room' | 'signal'> {
  /** The member to remove. */
  readonly name: string;
}

export type OperatorCommand = UserRequests['command'] & Pick<OutgoingMessage, 'signal'>;

export interface IncomingMessage<Cursor> {
  readonly text: string;
  /** The next connection gets the latest cursor as `after`. */
  readonly cursor?: Cursor | undefined;
  /** As in `user.delivered`. */
  readonly position?: number | bigint | string | undefined;
}

/** The whole list that the user sees now, as in `user.shows`. */
export interface IncomingList<Cursor> extends ListOptions {
  readonly list: readonly ListEntry[];
  /** The next connection gets the latest cursor as `after`. */
  readonly cursor?: Cursor | undefined;
}

export type Incoming<Cursor> = IncomingMessage<Cursor> | IncomingList<Cursor>;

export interface Subscription<Cursor> {
  readonly room: string;
  /** The cursor of the latest delivery. If undefined, begin with the room's oldest message. */
  readonly after: Cursor | undefined;
  /** Aborts when the connection is closed. */
  readonly signal: AbortSignal;
  /** Resolves when the connection is closed. */
  readonly closed: Promise<void>;
  /** Reports that the service has acknowledged the subscription. */
  subscribed(): void;
  /**
   * `yield` for callbacks. Await it before you acknowledge: it waits during the fault `slow-handler`, and never
   * resolves if the connection is abandoned.
   */
  deliver(message: Incoming<Cursor>): Promise<void>;
}

export interface ClientDefinition<Connection, Cursor, Setup = unknown> {
  /** Creates accounts and rooms, and returns JSON. It runs once per run, in one process, before any login. */
  setup?: ((population: Population) => Setup | PromiseLike<Setup>) | undefined;
  /** Logs in, and returns the connection. It is called again after each failure. */
  connect?: ((login: Login<Setup>) => Connection | Promise<Connection>) | undefined;
  /** Resolving acknowledges the message, and `Rejected` rejects it. Any other error leaves its outcome unknown. */
  send?: ((connection: Connection, message: OutgoingMessage) => PromiseLike<unknown>) | undefined;
  /**
   * Replaces the text of the user's own message `id`. The new text begins with the same id. A change is acknowledged and
   * rejected like a message, but never retried or pipelined. `edit` and `delete` need a `receive` that reports lists.
   */
  edit?: ((connection: Connection, message: OutgoingMessage) => PromiseLike<unknown>) | undefined;
  /** Deletes the user's own message `id`, which an earlier process may have sent. */
  delete?: ((connection: Connection, deletion: Deletion) => PromiseLike<unknown>) | undefined;
  /** Removes another member from the room. */
  kick?: ((connection: Connection, removal: Removal) => PromiseLike<unknown>) | undefined;
  /** Runs once per room and connection. Its end counts as the loss of the connection, unless `reconnect` is false. */
  receive?:
    | ((
        connection: Connection,
        subscription: Subscription<Cursor>,
      ) => AsyncIterable<Incoming<Cursor>> | PromiseLike<unknown>)
    | undefined;
  /** Performs an operator's command, between two sends. After an error it is not tried again. */
  command?: ((connection: Connection, command: OperatorCommand) => PromiseLike<unknown>) | undefined;
  /** Default: `connection.close()`. */
  close?: ((connection: Connection) => unknown) | undefined;
  /**
   * False if the connection, such as an SDK, reconnects, retries and times out by itself. Once `connect` has succeeded,
   * only a join or a leave calls it again, and only `close` has a time limit. Default: true.
   */
  reconnect?: boolean | undefined;
  /** Whether to send a message again until it is acknowledged or rejected. Default: false. */
  retry?: boolean | undefined;
  /** Whether to call `send` for each message in order, without waiting for earlier acknowledgements. Default: false. */
  pipeline?: boolean | undefined;
  /**
   * The time limit of each `connect`, `send`, change, `command` and `close`. Default: 5000. In a pipeline, the time of
   * a `send` begins when all earlier ones have ended.
   */
  timeoutMs?: number | undefined;
}

/**
 * Runs a client. It sends messages in order, and reports outcomes and deliveries. After an error or a timeout it closes
 * the connection, and connects again with a backoff. A producer needs no `receive`, and a consumer no `send`.
 * With `users` in the scenario, one process runs many such clients, so keep the state of each in its connection.
 *
 * @example
 * defineClient({
 *   connect: () => Chat.connect('server:3000'),
 *   send: (chat, { room, text }) => chat.say(room, text),
 *   async *receive(chat, { room, after }) {
 *     for await (const { id, text } of chat.follow(room, after)) yield { text, cursor: id };
 *   },
 * });
 */
export function defineClient<Connection = undefined, Cursor = unknown, Setup = unknown>(
  definition: ClientDefinition<Connection, Cursor, Setup>,
): void {
  const channel = simulation();
  if (channel === undefined) return;
  const assignment = process.env.TUTTI_CLIENT;
  // The result of the setup comes back as JSON, perhaps from another program.
  const untyped = definition as ClientDefinition<Connection, Cursor>;
  const mistake = assignment === undefined ? 'as a server; add `role: client`' : mistakeIn(untyped);
  if (assignment === undefined || mistake !== undefined) misused(`calls defineClient ${mistake}`);
  else awaitSetup(untyped, JSON.parse(assignment), channel);
}

/** tutti chooses the process that runs the setup, and gives the result to all. */
function awaitSetup<Connection, Cursor>(
  definition: ClientDefinition<Connection, Cursor>,
  own: Assignment,
  channel: UserChannel,
): void {
  if (definition.setup !== undefined) {
    listen(channel, 'setup', async (population: Population) => {
      try {
        const result = copyOfJson(await definition.setup?.(population), 'has a `setup` with a result');
        channel.report({ type: 'prepared', result });
      } catch (error) {
        channel.report({ type: 'prepared', error: textOf(error) });
      }
    });
  }
  const start = ({ setup }: { setup?: unknown }) => runUsers(definition, own, channel, setup);
  if (definition.setup !== undefined || own.awaitsStart) listen(channel, 'start', start);
  else start({});
}

/** Runs the process's own user, and each further one that tutti logs in. */
function runUsers<Connection, Cursor>(
  definition: ClientDefinition<Connection, Cursor>,
  own: Assignment,
  channel: UserChannel,
  setup: unknown,
): void {
  const channelOf = own.shared ? splitByDevice(channel) : () => channel;
  const start = (assignment: Assignment) =>
    void new Client(definition, assignment, channelOf(assignment.device), setup).run();
  if (own.shared) listen(channel, 'login', start);
  start(own);
}

/** In a process with several users, each request and report names its device. */
function splitByDevice(channel: UserChannel): (device: string) => UserChannel {
  const listenersByKind = new Map<string, Map<string, Listener>>();
  const listenersOf = (kind: string) => {
    const known = listenersByKind.get(kind);
    if (known !== undefined) return known;
    const listeners = new Map<string, Listener>();
    listenersByKind.set(kind, listeners);
    channel.subscribe(kind, ({ device, ...request }: { device: string }) => listeners.get(device)?.(request as never));
    return listeners;
  };
  return (device) => ({
    report: (event) => channel.report({ ...event, device }),
    subscribe: (kind, listener) => listenersOf(kind).set(device, listener),
  });
}

const disconnectedText = 'the client is disconnected';
const defaultTimeoutMs = 5000;
/**
 * The delay between connections doubles until one works: the service answers, or it lasts for the longest delay. Jitter
 * makes each wait up to twice as long, so that many users do not return in lockstep.
 */
const minDelayMs = 200;
const maxDelayMs = 3200;

const changeKinds = ['edit', 'delete', 'kick'] as const;

const definitionTypes = new Map([
  ['setup', 'function'],
  ['connect', 'function'],
  ['send', 'function'],
  ['edit', 'function'],
  ['delete', 'function'],
  ['kick', 'function'],
  ['receive', 'function'],
  ['command', 'function'],
  ['close', 'function'],
  ['reconnect', 'boolean'],
  ['retry', 'boolean'],
  ['pipeline', 'boolean'],
  ['timeoutMs', 'number'],
]);

function mistakeIn<Connection, Cursor>(definition: ClientDefinition<Connection, Cursor> = {}): string | undefined {
  for (const [key, value] of Object.entries(definition)) {
    const type = definitionTypes.get(key);
    if (type === undefined) return `with the unknown key \`${key}\`; use ${[...definitionTypes.keys()].join(', ')}`;
    if (value !== undefined && typeof value !== type) return `with a ${typeof value} as \`${key}\`; pass a ${type}`;
  }
  const { connect, send, receive, reconnect, retry, timeoutMs } = definition;
  if (reconnect === false && (retry || timeoutMs !== undefined))
    return 'with `reconnect: false` and `retry` or `timeoutMs`; leave retries and time limits to the connection';
  if (send?.length === 1 || (receive?.length === 1 && connect === undefined))
    return 'with a `send` or `receive` of one parameter; the first is the connection, as in `send(_, { text })`';
  const short = changeKinds.find((kind) => definition[kind]?.length === 1);
  if (short !== undefined) return `with \`${short}\` of one parameter; the first is the connection`;
  return send || receive ? undefined : 'without `send` and `receive`; define at least one';
}

function misused(description: string, stack?: string): void {
  simulation()?.misused(description, stack);
}

function isList<Cursor>(incoming: Incoming<Cursor>): incoming is IncomingList<Cursor> {
  return 'list' in Object(incoming);
}

/** Undefined after a misuse. */
function reportOfMessage(room: string, message: IncomingMessage<unknown> & ListOptions) {
  if (message?.state !== undefined) {
    misused('receives a `state` without a `list`; yield or deliver `{ list, state }`');
    return undefined;
  }
  if (typeof message?.text === 'string')
    return { type: 'delivered', room, text: message.text, position: message.position };
  misused('receives a message without a string as `text`; yield or deliver `{ text: String(body), cursor }`');
  return undefined;
}

/** A copy, because the application changes its list. Undefined after a misuse. */
function reportOfList(room: string, { list, fromStart, state }: IncomingList<unknown>) {
  const texts = Array.isArray(list) && Array.from(list, (entry) => (typeof entry === 'string' ? entry : entry?.text));
  if (!texts || texts.some((text) => typeof text !== 'string')) {
    misused('shows a list that is no array of texts; each entry is a string, or `{ text, pending }`');
    return undefined;
  }
  const pending = list.flatMap((entry, index) => (typeof entry !== 'string' && entry.pending ? index : []));
  const report = { type: 'shows', room, texts, pending, fromStart: Boolean(fromStart) };
  return state === undefined ? report : { ...report, state: copyOfJson(state, 'shows a `state`') };
}

/** Undefined after a misuse. JSON would turn a map or a set into `{}`, which equals every other. */
function copyOfJson(value: unknown, subject: string): unknown {
  const check = (_key: string, part: unknown) => {
    if (part instanceof Map || part instanceof Set) throw new Error(`it has a ${part.constructor.name}`);
    return part;
  };
  try {
    return value === undefined ? value : JSON.parse(JSON.stringify(value, check));
  } catch (error) {
    misused(`${subject} that is no JSON (${textOf(error)}); use plain objects, arrays, strings and numbers`);
    return undefined;
  }
}

/** The message of an error, and that of its cause. */
function textOf(reason: unknown): string {
  const { message, code, cause } = Object(reason);
  return [message || code || reason, cause?.message].filter((part) => typeof part === 'string').join(': ');
}

function hasMethod<Name extends PropertyKey>(value: unknown, name: Name): value is Record<Name, () => unknown> {
  return typeof Object(value)[name] === 'function';
}

/** The value of `TUTTI_CLIENT`, or a request `login`. */
interface Assignment {
  readonly name: string;
  readonly device: string;
  readonly rooms: readonly string[];
  /** Subscriptions outlive their connections. */
  readonly durable: boolean;
  /** The process may run further users. */
  readonly shared: boolean;
  /** Another process may have a setup. */
  readonly awaitsStart?: true;
}

/**
 * One connection. An `ending` session starts no send, but reports deliveries until it is `abandoned`, because the
 * service may count them as done. Invariant: a session is abandoned before the next one reads the cursors.
 */
interface Session {
  state: 'open' | 'ending' | 'abandoned';
  /** The user has asked for a new connection, so the next session begins without a backoff. */
  isUrgent: boolean;
  readonly subscribedRooms: Set<string>;
  /** The rooms in which it has subscribed or received. */
  readonly establishedRooms: Set<string>;
  /** The rooms from which another user removes this one. */
  readonly removedRooms: Set<string>;
  readonly closing: AbortController;
  /** Each gives up the wait for one call. */
  readonly waits: Set<(reason: GivenUp) => void>;
  /** The sends whose outcome is not reported yet, oldest first. */
  readonly sends: Send[];
  /** The messages of failed sends, oldest first. The next session begins with them. */
  readonly retries: Outgoing[];
}

interface Outgoing {
  readonly room: string;
  readonly text: string;
  /** An earlier attempt may have reached the service. */
  wasTried: boolean;
}

interface Change {
  readonly kind: (typeof changeKinds)[number];
  /** The number for the report. */
  readonly change: number;
  /** The argument of the client's function, without `signal`. */
  readonly target: object;
}

interface Send {
  readonly message: Outgoing;
  readonly answer: Promise<unknown>;
}

function isChange(entry: Outgoing | Change | undefined): entry is Change {
  return entry !== undefined && 'change' in entry;
}

/**
 * Notes that the session works in the room, and returns whether to report that. A session that was still subscribing at
 * a removal may have joined again by itself, so its messages would prove no leak.
 */
function establish({ establishedRooms, removedRooms }: Session, room: string): boolean {
  if (!removedRooms.has(room)) establishedRooms.add(room);
  return establishedRooms.has(room);
}

/** The client no longer waits for a call, which may still run. */
class GivenUp extends Error {}

class Client<Connection, Cursor> {
  readonly #definition: ClientDefinition<Connection, Cursor>;
  readonly #assignment: Assignment;
  readonly #channel: UserChannel;
  readonly #setup: unknown;
  /** False if the client's own code reconnects. */
  readonly #reconnects: boolean;
  readonly #rooms: Set<string>;
  readonly #cursors = new Map<string, Cursor>();
  readonly #outbox: (Outgoing | Change)[] = [];
  readonly #commands: UserRequests['command'][] = [];
  /** Defined during the fault `slow-handler`. Each function reports a message that has arrived. */
  #held: (() => void)[] | undefined;
  #session: Session | undefined;
  #delayMs = minDelayMs;
  #isOnline = true;
  #isListening = false;
  #wake = () => {};

  constructor(
    definition: ClientDefinition<Connection, Cursor>,
    assignment: Assignment,
    channel: UserChannel,
    setup: unknown,
  ) {
    this.#definition = definition;
    this.#assignment = assignment;
    this.#channel = channel;
    this.#setup = setup;
    this.#reconnects = definition.reconnect ?? true;
    this.#rooms = new Set(assignment.rooms);
  }

  async run(): Promise<never> {
    for (;;) {
      while (!this.#isOnline) await this.#sleep();
      const session: Session = {
        state: 'open',
        isUrgent: false,
        subscribedRooms: new Set(),
        establishedRooms: new Set(),
        removedRooms: new Set(),
        closing: new AbortController(),
        waits: new Set(),
        sends: [],
        retries: [],
      };
      this.#session = session;
      await this.#serve(session).catch((error) => this.#fail(session, 'connect', error));
      this.#end(session);
      session.closing.abort();
      await this.#abandon(session);
      await this.#backOff(session);
    }
  }

  /** Connects, sends until the session ends, and closes. The sends in progress may finish, unless it is broken. */
  async #serve(session: Session): Promise<void> {
    const connection = await this.#connect(session);
    const connectedMs = performance.now();
    this.#listen();
    if (session.state === 'open') for (const room of this.#rooms) void this.#receive(session, connection, room);
    while (session.state === 'open') {
      const isIdle = session.sends.length === 0;
      const mayOverlap = this.#definition.pipeline && !isChange(this.#outbox[0]);
      const maySend = this.#commands.length === 0 && (isIdle || mayOverlap);
      const command = isIdle ? this.#commands.shift() : undefined;
      const next = maySend ? this.#outbox.shift() : undefined;
      if (command !== undefined) await this.#command(session, connection, command);
      else if (isChange(next)) await this.#change(session, connection, next);
      else if (next !== undefined) this.#send(session, connection, next);
      else await this.#sleep();
    }
    if (performance.now() - connectedMs >= maxDelayMs) this.#delayMs = minDelayMs;
    while (session.sends.length > 0) await this.#sleep();
    this.#outbox.unshift(...session.retries);
    await this.#close(connection);
  }

  /** Waits for the held messages, and for those that the client's code has buffered behind them. */
  async #abandon(session: Session): Promise<void> {
    do {
      while (this.#held?.length) await this.#sleep();
      await new Promise((resolve) => setTimeout(resolve, minDelayMs));
    } while (this.#held?.length);
    session.state = 'abandoned';
  }

  /** Waits for the part of the delay that `#abandon` has left. */
  async #backOff(session: Session): Promise<void> {
    if (!session.isUrgent) {
      const waitMs = this.#delayMs * (1 + Math.random()) - minDelayMs;
      let isDue = false;
      const timer = setTimeout(() => {
        isDue = true;
        this.#wake();
      }, waitMs);
      while (!isDue && !session.isUrgent) await this.#sleep();
      clearTimeout(timer);
    }
    this.#delayMs = Math.min(2 * this.#delayMs, maxDelayMs / 2);
  }

  async #connect(session: Session): Promise<Connection> {
    const lost = (reason?: unknown) => {
      this.#fail(session, 'the connection', reason);
      this.#unsubscribe(session, session.subscribedRooms);
    };
    const { name, device } = this.#assignment;
    const login = { name, device, rooms: [...this.#rooms], setup: this.#setup, signal: session.closing.signal, lost };
    const connecting = Promise.resolve(this.#definition.connect?.(login) as Connection);
    const connection = await this.#inTime(connecting, session).catch((error) => {
      connecting.then((late) => this.#close(late)).catch(() => {});
      throw error;
    });
    if (connection !== undefined && !this.#definition.close && !hasMethod(connection, 'close'))
      misused('has a connection without a method `close`; add `close(connection)` to defineClient');
    return connection;
  }

  /** The first listener shows tutti that the client has logged in. */
  #listen(): void {
    if (this.#isListening) return;
    this.#isListening = true;
    if (this.#definition.receive !== undefined) {
      this.#channel.report({ type: 'receives' });
      listen(this.#channel, 'hold', ({ isOn }: { isOn: boolean }) => {
        for (const report of this.#held ?? []) report();
        this.#held = isOn ? [] : undefined;
        this.#wake();
      });
    }
    this.#on('join', ({ room }) => {
      this.#rooms.add(room);
      this.#endOnRequest();
    });
    this.#on('leave', ({ room }) => {
      this.#rooms.delete(room);
      this.#endOnRequest();
    });
    listen(this.#channel, 'removed', ({ room }: { room: string }) => {
      this.#rooms.delete(room);
      this.#session?.removedRooms.add(room);
    });
    for (const kind of changeKinds.filter((each) => this.#definition[each] !== undefined)) {
      listen(this.#channel, kind, ({ change, ...target }: { change: number }) => {
        this.#outbox.push({ kind, change, target });
        this.#wake();
      });
    }
    if (this.#definition.send !== undefined) {
      this.#on('broadcast', ({ room, text }) => {
        this.#outbox.push({ room, text, wasTried: false });
        this.#wake();
      });
    }
    if (this.#definition.command !== undefined) {
      this.#on('command', (command) => {
        this.#commands.push(command);
        this.#wake();
      });
    }
    // tutti takes the whole machine offline for a client that does not listen.
    if (!this.#reconnects) return;
    // A client without a connection keeps trying while its machine is offline. A shared machine stays online.
    if (this.#definition.connect === undefined && !this.#assignment.shared) return;
    this.#on('disconnect', () => {
      this.#isOnline = false;
      this.#endOnRequest();
      this.#break(this.#session);
    });
    this.#on('connect', () => {
      this.#isOnline = true;
      this.#wake();
    });
  }

  #on<Kind extends keyof UserRequests>(kind: Kind, listener: UserListener<Kind>): void {
    listen(this.#channel, kind, listener);
  }

  #send(session: Session, connection: Connection, message: Outgoing): void {
    const { room, text } = message;
    const id = text.replace(/ .*/s, '');
    const answer = this.#ask(session, connection, 'send', { room, id, text });
    // A failure stops a pipeline at once, although earlier answers are outstanding.
    answer.catch((error) => {
      if (this.#reconnects && !(error instanceof Rejected)) this.#fail(session, 'send', error);
    });
    session.sends.push({ message, answer });
    if (session.sends.length === 1) void this.#awaitAnswers(session);
  }

  /** Calls a function whose end is the service's answer. */
  #ask(session: Session, connection: Connection, kind: 'send' | Change['kind'], target: object): Promise<unknown> {
    return new Promise((resolve) => {
      const answer = this.#definition[kind]?.(connection, { ...target, signal: session.closing.signal } as never);
      if (!hasMethod(answer, 'then'))
        misused(`returns no promise from \`${kind}\`; make it async, and await the acknowledgement`);
      resolve(answer);
    });
  }

  async #change(session: Session, connection: Connection, { kind, change, target }: Change): Promise<void> {
    try {
      await this.#inTime(this.#ask(session, connection, kind, target), session);
      this.#delayMs = minDelayMs;
      this.#channel.report({ type: 'changed', change, outcome: 'acknowledged' });
    } catch (error) {
      const outcome = error instanceof Rejected ? 'rejected' : 'unknown';
      if (outcome === 'rejected') this.#delayMs = minDelayMs;
      else this.#fail(session, kind, error);
      this.#channel.report({ type: 'changed', change, outcome, reason: textOf(error) });
    }
  }

  /** Awaits the answers in order. Once it has given up one, it takes only the answers that have already come. */
  async #awaitAnswers(session: Session): Promise<void> {
    let givenUp: GivenUp | undefined;
    for (let send = session.sends[0]; send !== undefined; send = session.sends[0]) {
      const { message, answer } = send;
      try {
        await (givenUp === undefined ? this.#inTime(answer, session) : Promise.race([answer, Promise.reject(givenUp)]));
        this.#delayMs = minDelayMs;
        this.#channel.report({ type: 'acknowledged', text: message.text });
      } catch (error) {
        if (error instanceof GivenUp) givenUp = error;
        this.#unacknowledged(session, message, error);
      }
      session.sends.shift();
      this.#wake();
    }
  }

  /** `message` is the oldest of the session's sends. */
  #unacknowledged(session: Session, message: Outgoing, error: unknown): void {
    if (error instanceof Rejected) {
      this.#delayMs = minDelayMs;
      if (message.wasTried) this.#channel.report({ type: 'unknown', text: message.text });
      else this.#channel.report({ type: 'rejected', text: message.text, reason: error.message });
      return;
    }
    this.#fail(session, 'send', error);
    message.wasTried = true;
    if (this.#definition.retry) session.retries.push(message);
    // A retry may arrive after a later send. `unknown` exempts it from sender order, and `acknowledged` may still follow.
    if (!this.#definition.retry || session.sends.length > 1)
      this.#channel.report({ type: 'unknown', text: message.text });
  }

  async #command(session: Session, connection: Connection, command: UserRequests['command']): Promise<void> {
    try {
      const { signal } = session.closing;
      await this.#inTime(this.#definition.command?.(connection, { ...command, signal }), session);
    } catch (error) {
      this.#fail(session, `command ${command.name}`, error);
    }
  }

  async #receive(session: Session, connection: Connection, room: string): Promise<void> {
    if (this.#definition.receive === undefined) return;
    const { signal } = session.closing;
    const fail = (reason: unknown) => {
      if (session.removedRooms.has(room)) return;
      this.#fail(session, 'receive', reason);
      this.#unsubscribe(session, [room]);
    };
    try {
      const receiving = this.#definition.receive(connection, {
        room,
        after: this.#cursors.get(room),
        signal,
        closed: new Promise((resolve) => signal.addEventListener('abort', () => resolve())),
        subscribed: () => {
          if (session.state !== 'open' || session.subscribedRooms.has(room) || !establish(session, room)) return;
          session.subscribedRooms.add(room);
          this.#channel.report({ type: 'subscribed', room });
        },
        deliver: async (message) => {
          if (!(await this.#deliver(session, room, message))) await new Promise(() => {});
        },
      });
      if (hasMethod(receiving, Symbol.asyncIterator)) {
        for await (const message of receiving as AsyncIterable<Incoming<Cursor>>)
          if (!(await this.#deliver(session, room, message))) return;
      } else if (hasMethod(receiving, 'then')) await receiving;
      else misused('has a `receive` that is not async; write `async *receive`, and yield each message');
      if (this.#reconnects) fail('it has returned before the connection was closed');
    } catch (error) {
      fail(error);
    }
  }

  /** Returns whether the message was reported, and so may be acknowledged. */
  async #deliver(session: Session, room: string, message: Incoming<Cursor>): Promise<boolean> {
    if (session.state === 'abandoned' || !establish(session, room)) return false;
    const delivery = isList(message) ? reportOfList(room, message) : reportOfMessage(room, message);
    if (delivery === undefined) return false;
    const { cursor } = message;
    return new Promise((resolve) => {
      const report = () => {
        if (cursor !== undefined) this.#cursors.set(room, cursor);
        this.#delayMs = minDelayMs;
        this.#channel.report(delivery);
        resolve(true);
      };
      if (this.#held === undefined) return report();
      this.#held.push(report);
      this.#channel.report({ type: 'held' });
    });
  }

  async #close(connection: Connection): Promise<void> {
    try {
      if (this.#definition.close) await this.#inTime(this.#definition.close(connection));
      else if (hasMethod(connection, 'close')) await this.#inTime(connection.close());
    } catch (error) {
      this.#logFailure('close', error);
    }
  }

  #fail(session: Session, step: string, reason: unknown): void {
    if (reason instanceof ReferenceError) misused(`has a bug in \`${step}\`: ${reason.message}`, reason.stack);
    if (session.state === 'open') this.#logFailure(step, reason);
    if (this.#reconnects) this.#end(session);
  }

  /** The report of a stuck run quotes these lines. */
  #logFailure(step: string, reason: unknown): void {
    const text = textOf(reason);
    const { shared, device } = this.#assignment;
    console.log(`${shared ? `${device}: ` : ''}${step} failed${text && `: ${text}`}`);
    const stack = reason instanceof Error ? reason.stack : undefined;
    if (step !== 'close') this.#channel.report({ type: 'failed', step, reason: text, stack });
  }

  #endOnRequest(): void {
    this.#delayMs = minDelayMs;
    if (this.#session !== undefined) this.#session.isUrgent = true;
    this.#end(this.#session);
    this.#wake();
  }

  #end(session: Session | undefined): void {
    if (session?.state !== 'open') return;
    session.state = 'ending';
    this.#unsubscribe(session, session.subscribedRooms);
    this.#wake();
  }

  #unsubscribe({ subscribedRooms }: Session, rooms: Iterable<string>): void {
    if (this.#assignment.durable) return;
    for (const room of rooms) if (subscribedRooms.delete(room)) this.#channel.report({ type: 'unsubscribed', room });
  }

  /** No answer comes over a broken connection. */
  #break(session: Session | undefined): void {
    for (const giveUp of session?.waits ?? []) giveUp(new GivenUp(disconnectedText));
    session?.closing.abort();
  }

  /** Waits for `#wake`. */
  #sleep(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  /** Gives up after the time limit, or when the session breaks. An answer that has already come still counts. */
  #inTime<Result>(work: Result | PromiseLike<Result>, session?: Session): Promise<Result> {
    if (session !== undefined && !this.#reconnects) return Promise.resolve(work);
    const { timeoutMs = defaultTimeoutMs } = this.#definition;
    let giveUp = (_reason: GivenUp) => {};
    const givenUp = new Promise<never>((_, reject) => {
      giveUp = reject;
    });
    const timer = setTimeout(() => giveUp(new GivenUp(`no answer within ${timeoutMs} ms (timeoutMs)`)), timeoutMs);
    session?.waits.add(giveUp);
    if (session?.closing.signal.aborted) giveUp(new GivenUp(disconnectedText));
    return Promise.race([work, givenUp]).finally(() => {
      clearTimeout(timer);
      session?.waits.delete(giveUp);
    });
  }
}
