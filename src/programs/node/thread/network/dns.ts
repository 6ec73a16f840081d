/** Node's binding `cares_wrap` on the simulated host names. A name has IPv4 addresses, and no other records. */
import { type FailedCall, isFailure } from '../../../machine/failure.ts';
import { queueWork } from '../event-loop.ts';
import { binding, replace, simulator } from '../system.ts';
import { type StreamRequest, statusCodeOf, uvError } from './stream-handle.ts';

interface Query {
  oncomplete(code: string | 0, records?: readonly unknown[], ttls?: readonly number[]): void;
}

type Answer = Parameters<Query['oncomplete']>;

const ttlSeconds = 30;

/** Other ports are named by their numbers. */
const services = new Map([
  [22, 'ssh'],
  [80, 'http'],
  [443, 'https'],
]);

const cares = binding('cares_wrap');

export function installDns(): void {
  for (const name of Object.getOwnPropertyNames(cares.ChannelWrap.prototype)) {
    if (!name.startsWith('query') || name in ChannelWrap.prototype) continue;
    replace(ChannelWrap.prototype, { [name]: ChannelWrap.prototype.queryAaaa });
  }
  replace(cares, { getaddrinfo, getnameinfo, ChannelWrap });
}

function getaddrinfo(request: StreamRequest, name: string, family: number, hints: number): number {
  queueWork('dns', () => {
    const addresses = simulator.sockets.resolve(name);
    if (isFailure(addresses)) request.oncomplete(statusCodeOf(addresses), null);
    else if (family !== 6) request.oncomplete(0, [...addresses]);
    else if (addresses[0] === '127.0.0.1') request.oncomplete(0, ['::1']);
    else if (hints & cares.AI_V4MAPPED)
      request.oncomplete(
        0,
        addresses.map((address) => `::ffff:${address}`),
      );
    else request.oncomplete(uvError('EAI_NONAME'), null);
  });
  return 0;
}

function getnameinfo(request: StreamRequest, address: string, port: number): number {
  queueWork('dns', () => {
    const name = simulator.sockets.reverse(address);
    if (isFailure(name)) request.oncomplete(statusCodeOf(name), null, null);
    else request.oncomplete(0, name, services.get(port) ?? String(port));
  });
  return 0;
}

/** A resolver of c-ares. Every name server gives the same answers. */
class ChannelWrap {
  #servers: readonly (readonly [address: string, port: number])[] = [['127.0.0.53', 53]];
  readonly #pending = new Set<Query>();

  queryA(query: Query, name: string): number {
    return this.#ask(
      query,
      () => simulator.sockets.resolve(name),
      (addresses) => [0, addresses, addresses.map(() => ttlSeconds)],
    );
  }

  queryAny(query: Query, name: string): number {
    return this.#ask(
      query,
      () => simulator.sockets.resolve(name),
      (addresses) => [0, addresses.map((address) => ({ address, ttl: ttlSeconds, type: 'A' }))],
    );
  }

  queryAaaa(query: Query, name: string): number {
    return this.#ask(
      query,
      () => simulator.sockets.resolve(name),
      () => ['ENODATA'],
    );
  }

  getHostByAddr(query: Query, address: string): number {
    if (cares.canonicalizeIP(address) === undefined) return uvError('EINVAL');
    return this.#ask(
      query,
      () => simulator.sockets.reverse(address),
      (name) => [0, [name]],
    );
  }

  getServers(): unknown {
    return this.#servers;
  }

  setServers(servers: readonly (readonly [family: number, address: string, port: number])[]): number {
    const queriesArePending = -1_000;
    if (this.#pending.size > 0) return queriesArePending;
    this.#servers = servers.map(([, address, port]) => [cares.canonicalizeIP(address), port]);
    return 0;
  }

  /** Takes at most one address of each family. */
  setLocalAddress(...addresses: readonly (string | undefined)[]): void {
    const [first, second] = addresses.map((each) => cares.canonicalizeIP(each ?? '')?.includes(':'));
    if (first !== undefined && (addresses[1] === undefined || second === !first)) return;
    throw Object.assign(new TypeError('Invalid local address.'), { code: 'ERR_INVALID_ARG_VALUE' });
  }

  cancel(): void {
    this.#pending.clear();
  }

  #ask<Found>(query: Query, lookUp: () => Found | FailedCall, answer: (found: Found) => Answer): number {
    this.#pending.add(query);
    queueWork('dns', () => {
      const found = lookUp();
      if (!this.#pending.delete(query)) query.oncomplete('ECANCELLED');
      else if (isFailure(found)) query.oncomplete('ENOTFOUND');
      else query.oncomplete(...answer(found));
    });
    return 0;
  }
}
