/**
 * `tutti/user`: how a program talks to the simulator. A client program plays a user: tutti asks it to send messages,
 * and it reports what the application shows. Outside tutti, every function does nothing.
 */

/** The requests that `user.on` can handle, each with the argument of its listener. */
export interface UserRequests {
  /** Send this text unchanged. It begins with the id by which tutti recognizes the message. */
  readonly broadcast: { readonly room: string; readonly text: string };
  readonly join: { readonly room: string };
  readonly leave: { readonly room: string };
  readonly connect: object;
  readonly disconnect: object;
  /**
   * Load at most `limit` messages, beginning with the room's `from`th (1 is the oldest). Answer with `user.returned`,
   * and pass it the request's id, `read`.
   */
  readonly read: { readonly read: number; readonly room: string; readonly from: number; readonly limit: number };
  /** An operator's command from the scenario. The program defines its meaning. */
  readonly command: { readonly name: string; readonly arguments: Readonly<Record<string, unknown>> };
}

export type UserListener<Kind extends keyof UserRequests> = (request: UserRequests[Kind]) => unknown;

/** The connection to the simulator, if the program runs in one. */
interface Simulation {
  listen(kind: string, listener: (request: never) => unknown): void;
  report(event: { readonly type: string } & Readonly<Record<string, unknown>>): void;
  assert(condition: unknown, description: string): void;
}

const simulationKey = Symbol.for('tutti.simulation');
const devicePath = '/dev/tutti';

/**
 * For a Node program (`run:` in the scenario), the simulator has set the global. All copies of this module share it.
 */
function simulation(): Simulation | undefined {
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
    listen(kind, listener) {
      lines ??= readLines(fs.openSync(devicePath, 'r'));
      lines.on('line', (line: string) => {
        const { kind: requested, ...request } = JSON.parse(line);
        if (requested === kind) listener(request as never);
      });
      report({ type: 'listens', kind });
    },
    assert(condition, description) {
      if (!condition) report({ type: 'unreachable', description });
    },
  };
}

function readLines(fd: number): NodeJS.EventEmitter {
  const { Socket } = process.getBuiltinModule('node:net');
  return process.getBuiltinModule('node:readline').createInterface(new Socket({ fd, writable: false }));
}

export const user = {
  /**
   * Calls the listener for each request of this kind.
   *
   * @example
   * user.on('broadcast', ({ room, text }) => socket.emit('say', room, text));
   */
  on<Kind extends keyof UserRequests>(kind: Kind, listener: UserListener<Kind>): void {
    simulation()?.listen(kind, listener);
  },

  /**
   * The application shows a message. Report the user's own messages too. Only `accepted` confirms them.
   * `position` is the service's id for the message, if ids are ascending integers from 1. Gaps are allowed.
   *
   * @example
   * socket.on('message', ({ room, text, id }) => user.delivered(room, text, id));
   */
  delivered(room: string, text: string, position?: number | bigint | string): void {
    simulation()?.report({ type: 'delivered', room, text, position });
  },

  /**
   * The service has confirmed the message. From now on, it must not lose it.
   *
   * @example
   * if (response.ok) user.accepted(text);
   */
  accepted(text: string): void {
    simulation()?.report({ type: 'accepted', text });
  },

  /**
   * The service has refused the message permanently. Nobody may ever see it.
   *
   * @example
   * if (response.status === 429) user.refused(text, 'rate limit');
   */
  refused(text: string, reason?: string): void {
    simulation()?.report({ type: 'refused', text, reason });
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
   * The service has confirmed that this client gets the room's messages from now on.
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
    simulation()?.report({ type: 'returned', read, texts, length });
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
