/** The addresses that the sockets of one machine are bound to: ports as in ip(7), and paths as in unix(7). */
import { type Failure, isFailure } from '../failure.ts';
import { covers, isLoopback, isWildcard, unmapIpv4 } from './addresses.ts';
import type { InetAddress, SocketAddress } from './calls.ts';
import type { Socket } from './socket.ts';
import { ephemeralPorts } from './tcp-defaults.ts';

/** Both return an inode number. */
export interface SocketFiles {
  create(path: string): number | Failure;
  find(path: string): number | Failure;
}

export class Bindings {
  readonly #ownAddress: string;
  readonly #files: SocketFiles;
  readonly #ports = new Map<Socket, InetAddress>();
  /** An inode number, or an abstract name. */
  readonly #paths = new Map<Socket, number | string>();
  /** Counts 1, 2, 3 and so on, to choose ephemeral ports in turn. */
  readonly #nextSerial: () => number;

  constructor(ownAddress: string, files: SocketFiles, nextSerial: () => number) {
    this.#ownAddress = ownAddress;
    this.#files = files;
    this.#nextSerial = nextSerial;
  }

  /** The ports on which other machines reach a listener. */
  get openPorts(): readonly number[] {
    return [...this.#ports.values()]
      .map(({ port }) => port)
      .filter((port) => this.listenerAt({ address: this.#ownAddress, port }) !== undefined);
  }

  /** Returns the bound address, which has an ephemeral port if `wanted` has port 0. */
  bind(socket: Socket, wanted: SocketAddress): SocketAddress | Failure {
    if ('path' in wanted) return this.#bindPath(socket, wanted.path) ?? wanted;
    const address = unmapIpv4(wanted.address);
    if (!isWildcard(address) && !isLoopback(address) && address !== this.#ownAddress) return { errno: 'EADDRNOTAVAIL' };
    const bound = { address, port: wanted.port || this.freePort() };
    if (this.isTaken(socket, bound)) return { errno: 'EADDRINUSE' };
    this.#ports.set(socket, bound);
    return bound;
  }

  /** Does not unlink the file of a Unix socket. */
  release(socket: Socket): void {
    this.#ports.delete(socket);
    this.#paths.delete(socket);
  }

  /** As if every socket had `SO_REUSEADDR`: an address is in use only if a socket listens on it. */
  isTaken({ options }: Socket, { address, port }: InetAddress): boolean {
    return this.#listenersOn(port).some(
      ([other, bound]) =>
        !(options.reusePort && other.options.reusePort) &&
        (covers(bound.address, address, other.options.ipv6Only) || covers(address, bound.address, options.ipv6Only)),
    );
  }

  /** An ephemeral port. If every port has a listener, the result is a port in use. */
  freePort(): number {
    for (let attempt = 1; ; attempt++) {
      const port = ephemeralPorts.first + (this.#nextSerial() % ephemeralPorts.count);
      if (this.#listenersOn(port).length === 0 || attempt === ephemeralPorts.count) return port;
    }
  }

  listenerAt({ address, port }: InetAddress): Socket | undefined {
    return this.#listenersOn(port).find(([{ options }, bound]) =>
      covers(bound.address, address, options.ipv6Only),
    )?.[0];
  }

  listenerAtPath(path: string): Socket | Failure {
    const key = isAbstract(path) ? path : this.#files.find(path);
    if (isFailure(key)) return key;
    return (
      [...this.#paths].find(([socket, each]) => each === key && socket.isListening)?.[0] ?? { errno: 'ECONNREFUSED' }
    );
  }

  #listenersOn(port: number): readonly (readonly [Socket, InetAddress])[] {
    return [...this.#ports].filter(([socket, bound]) => socket.isListening && bound.port === port);
  }

  #bindPath(socket: Socket, path: string): Failure | undefined {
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
