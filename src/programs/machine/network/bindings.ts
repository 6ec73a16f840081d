/** The addresses that the sockets of one machine are bound to: ports as in ip(7), and paths as in unix(7). */
import { type FailedCall, isFailure } from '../failure.ts';
import { acceptsAddress, isLoopback, isWildcard, unmapIpv4 } from './addresses.ts';
import type { InetAddress, SocketAddress } from './calls.ts';
import { PortIndex } from './port-index.ts';
import type { MachineSocket } from './socket.ts';
import { ephemeralPorts } from './tcp-defaults.ts';

/** Both return an inode number. */
export interface SocketFiles {
  create(path: string): number | FailedCall;
  find(path: string): number | FailedCall;
}

export class Bindings {
  readonly #ownAddress: string;
  readonly #files: SocketFiles;
  readonly #ports = new PortIndex<MachineSocket>();
  /** By destination: the ephemeral ports that connections to it have. */
  readonly #sourcePorts = new Map<string, Set<number>>();
  /** The entry of `#sourcePorts` that has the port of a socket. */
  readonly #destinations = new Map<MachineSocket, Set<number>>();
  /** An inode number, or an abstract name. */
  readonly #paths = new Map<MachineSocket, number | string>();
  /** Counts 1, 2, 3 and so on, to choose ephemeral ports in turn. */
  readonly #nextSerial: () => number;

  constructor(ownAddress: string, files: SocketFiles, nextSerial: () => number) {
    this.#ownAddress = ownAddress;
    this.#files = files;
    this.#nextSerial = nextSerial;
  }

  /** The ports on which other machines reach a listener. */
  get openPorts(): readonly number[] {
    return this.#ports.ports.filter((port) => this.listenerAt({ address: this.#ownAddress, port }) !== undefined);
  }

  /** Returns the bound address, which has an ephemeral port if `wanted` has port 0. */
  bind(socket: MachineSocket, wanted: SocketAddress): SocketAddress | FailedCall {
    if ('path' in wanted) return this.#bindPath(socket, wanted.path) ?? wanted;
    const address = unmapIpv4(wanted.address);
    if (!isWildcard(address) && !isLoopback(address) && address !== this.#ownAddress) return { errno: 'EADDRNOTAVAIL' };
    const port = wanted.port || this.#freePort((each) => this.#ports.at(each).length > 0);
    if (port === undefined || this.isTaken(socket, { address, port })) return { errno: 'EADDRINUSE' };
    this.#ports.add(port, socket);
    return { address, port };
  }

  /** Does not unlink the file of a Unix socket. */
  release(socket: MachineSocket): void {
    this.#paths.delete(socket);
    if (socket.local === undefined || 'path' in socket.local) return;
    this.#ports.delete(socket.local.port, socket);
    this.#destinations.get(socket)?.delete(socket.local.port);
    this.#destinations.delete(socket);
  }

  /** As if every socket had `SO_REUSEADDR`: an address is in use only if a socket listens on it. */
  isTaken({ options }: MachineSocket, { address, port }: InetAddress): boolean {
    return this.#listenersOn(port).some(
      ([other, bound]) =>
        !(options.reusePort && other.options.reusePort) &&
        (acceptsAddress(bound.address, address, other.options.ipv6Only) ||
          acceptsAddress(address, bound.address, options.ipv6Only)),
    );
  }

  /** An ephemeral port that no other connection to the destination has. Undefined if none is left. */
  takeSourcePort(socket: MachineSocket, to: InetAddress): number | undefined {
    const taken = this.#sourcePorts.getOrInsertComputed(`${to.address} ${to.port}`, () => new Set<number>());
    if (taken.size === ephemeralPorts.count) return undefined;
    const port = this.#freePort((each) => taken.has(each) || this.#ports.at(each).length > 0);
    if (port !== undefined) this.#destinations.set(socket, taken.add(port));
    return port;
  }

  listenerAt({ address, port }: InetAddress): MachineSocket | undefined {
    return this.#listenersOn(port).find(([{ options }, bound]) =>
      acceptsAddress(bound.address, address, options.ipv6Only),
    )?.[0];
  }

  listenerAtPath(path: string): MachineSocket | FailedCall {
    const key = isAbstract(path) ? path : this.#files.find(path);
    if (isFailure(key)) return key;
    return (
      [...this.#paths].find(([socket, each]) => each === key && socket.isListening)?.[0] ?? { errno: 'ECONNREFUSED' }
    );
  }

  #freePort(isTaken: (port: number) => boolean): number | undefined {
    for (let attempt = 0; attempt < ephemeralPorts.count; attempt++) {
      const port = ephemeralPorts.first + (this.#nextSerial() % ephemeralPorts.count);
      if (!isTaken(port)) return port;
    }
    return undefined;
  }

  #listenersOn(port: number): readonly (readonly [MachineSocket, InetAddress])[] {
    return this.#ports
      .at(port)
      .flatMap((socket) =>
        socket.isListening && socket.local && 'port' in socket.local ? [[socket, socket.local] as const] : [],
      );
  }

  #bindPath(socket: MachineSocket, path: string): FailedCall | undefined {
    const key = isAbstract(path) ? path : this.#files.create(path);
    if (isFailure(key)) return key.errno === 'EEXIST' ? { errno: 'EADDRINUSE' } : key;
    if ([...this.#paths.values()].includes(key)) return { errno: 'EADDRINUSE' };
    this.#paths.set(socket, key);
    return undefined;
  }
}

function isAbstract(path: string): boolean {
  return path.startsWith('\0');
}
