/**
 * The transport between a program and the simulator: a global under `run:`, and the device `/dev/tutti` under `exec:`.
 */

type Listener = (request: never) => unknown;

/** The connection to the simulator, if the program runs in one. */
interface Simulation {
  /** tutti queues the requests of a kind until the program sends a `listens` report for that kind. */
  subscribe(kind: string, listener: Listener): void;
  report(event: { readonly type: string } & Readonly<Record<string, unknown>>): void;
  assert(condition: unknown, description: string): void;
  /** Reports a wrong use of this library. tutti finds the location in the user's code in `stack`. */
  misused(description: string, stack?: string): void;
}

/** The requests and reports of one user. Several users may share the connection of a process. */
export type UserChannel = Pick<Simulation, 'subscribe' | 'report'>;

const simulationKey = Symbol.for('tutti.simulation');
const devicePath = '/dev/tutti';

/**
 * Returns the connection to the simulator, or undefined outside tutti. For a Node program (`run:` in the scenario), the
 * simulator has stored the connection in a global, which all copies of this module share.
 *
 * @internal
 */
export function simulation(): Simulation | undefined {
  if (!(simulationKey in globalThis)) Reflect.set(globalThis, simulationKey, openDevice());
  return Reflect.get(globalThis, simulationKey);
}

/**
 * For a Linux binary (`exec:` in the scenario), requests and reports are lines of JSON on a device file. The library
 * gets Node's modules from `getBuiltinModule` and imports none, so that browsers can load it too.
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

/** Subscribes to a kind of request, and reports that the program now handles that kind. */
export function listen(channel: UserChannel | undefined, kind: string, listener: Listener): void {
  channel?.subscribe(kind, listener);
  channel?.report({ type: 'listens', kind });
}

export function misused(description: string, stack?: string): void {
  simulation()?.misused(description, stack);
}

/** Gives each user of a shared process a channel of its own. The field `device` routes the requests and reports. */
export function splitByDevice(channel: UserChannel): (device: string) => UserChannel {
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
