/** Network stacks without processes, on a network whose every packet the test controls. */
import { type FailedCall, isFailure } from '../../src/programs/machine/failure.ts';
import type { SocketEvent, SocketId } from '../../src/programs/machine/network/calls.ts';
import { codec, Hosts, type MachinePacket, NetworkStack } from '../../src/programs/machine/network/index.ts';

export function succeeded<Value>(result: Value | FailedCall): Value {
  if (isFailure(result)) throw new Error(result.errno);
  return result;
}

/** The nodes are `web1`, `web2`, `c1` and `c2`. */
export class TestNetwork {
  nowUs = 0;
  readonly warnings = new Set<string>();
  readonly sent: MachinePacket[] = [];
  /** The delay of each copy of a packet. */
  fate: (packet: MachinePacket) => readonly number[] = () => [1_000];
  /** Without words, decisions have their defaults. */
  nextWord: (() => number) | undefined;
  onEvent: (node: number, event: SocketEvent) => void = () => undefined;
  readonly #hosts: Hosts;
  readonly #stacks = new Map<number, NetworkStack>();
  readonly #due = new Map<unknown, { readonly atUs: number; readonly fire: () => void }>();

  constructor(balance: 'sticky' | 'round-robin' = 'sticky') {
    this.#hosts = new Hosts(['web1', 'web2', 'c1', 'c2'], [{ name: 'web', nodes: ['web1', 'web2'], balance }]);
  }

  /** Boots a node, or reboots an idle one after a power loss. */
  boot(id: number): NetworkStack {
    this.#stacks.get(id)?.powerLost();
    const stack = new NetworkStack({
      host: {
        id,
        send: (to, packet) => this.#send(id, to, packet),
        setTimer: (name, delayUs, fire) => this.after(delayUs, fire, `${id} ${name}`),
        clearTimer: (name) => this.#due.delete(`${id} ${name}`),
        monotonicUs: () => this.nowUs,
        nowUs: () => this.nowUs,
        decide: (_name, _connection, draw) => (this.nextWord === undefined ? 0 : draw(this.nextWord())),
      },
      hosts: this.#hosts,
      socketFiles: { create: () => ({ errno: 'EROFS' }), find: () => ({ errno: 'ENOENT' }) },
      diagnostics: { unknownHosts: new Set(), warnings: this.warnings, hasUsedNetwork: false },
      notify: (event) => this.after(0, () => event.type === 'socket' && this.onEvent(id, event)),
    });
    this.#stacks.set(id, stack);
    return stack;
  }

  after(delayUs: number, fire: () => void, key: unknown = fire): void {
    this.#due.set(key, { atUs: this.nowUs + delayUs, fire });
  }

  /** Runs for this long, or until no packet and no timer is left. */
  run(durationUs = Infinity): void {
    const endUs = this.nowUs + durationUs;
    for (let count = 0; count < 100_000; count++) {
      for (const stack of this.#stacks.values()) stack.flush();
      if (this.#due.size === 0) return;
      const [key, { atUs, fire }] = [...this.#due].reduce((best, each) => (each[1].atUs < best[1].atUs ? each : best));
      this.nowUs = Math.min(atUs, endUs);
      if (atUs > endUs) return;
      this.#due.delete(key);
      fire();
    }
    throw new Error('the network is still busy after 100,000 events');
  }

  #send(from: number, to: number, packet: MachinePacket): void {
    this.sent.push(packet);
    const copy = codec.decode(codec.encode(packet))!;
    for (const delayUs of this.fate(packet)) this.after(delayUs, () => this.#stacks.get(to)?.receive(from, copy));
  }
}

export function listen({ calls }: NetworkStack, address = '0.0.0.0'): SocketId {
  const socket = calls.socket('inet');
  succeeded(calls.bind(socket, { address, port: 80 }) ?? calls.listen(socket));
  return socket;
}

export function connect({ calls }: NetworkStack, name = 'web1'): SocketId {
  const socket = calls.socket('inet');
  succeeded(calls.connect(socket, { address: succeeded(calls.resolve(name))[0]!, port: 80 }));
  return socket;
}
