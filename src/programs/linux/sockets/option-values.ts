/**
 * The known socket options, from socket(7), ip(7), ipv6(7) and tcp(7). Many are only stored: the machine sizes its
 * buffers itself, and has no routers that could use IP options.
 */
export const SOL_SOCKET = 1;
export const IPPROTO_IP = 0;
export const IPPROTO_TCP = 6;
export const IPPROTO_UDP = 17;
export const IPPROTO_IPV6 = 41;

type Declaration = readonly [level: number, number: number, initial?: number];

const declarations = {
  SO_REUSEADDR: [SOL_SOCKET, 2],
  SO_TYPE: [SOL_SOCKET, 3],
  SO_ERROR: [SOL_SOCKET, 4],
  SO_DONTROUTE: [SOL_SOCKET, 5],
  SO_BROADCAST: [SOL_SOCKET, 6],
  SO_SNDBUF: [SOL_SOCKET, 7, 212_992],
  SO_RCVBUF: [SOL_SOCKET, 8, 212_992],
  SO_KEEPALIVE: [SOL_SOCKET, 9],
  SO_OOBINLINE: [SOL_SOCKET, 10],
  SO_PRIORITY: [SOL_SOCKET, 12],
  SO_LINGER: [SOL_SOCKET, 13],
  SO_REUSEPORT: [SOL_SOCKET, 15],
  SO_PASSCRED: [SOL_SOCKET, 16],
  SO_PEERCRED: [SOL_SOCKET, 17],
  SO_RCVLOWAT: [SOL_SOCKET, 18, 1],
  SO_RCVTIMEO: [SOL_SOCKET, 20],
  SO_SNDTIMEO: [SOL_SOCKET, 21],
  SO_ACCEPTCONN: [SOL_SOCKET, 30],
  SO_PROTOCOL: [SOL_SOCKET, 38],
  SO_DOMAIN: [SOL_SOCKET, 39],
  IP_TOS: [IPPROTO_IP, 1],
  IP_TTL: [IPPROTO_IP, 2, 64],
  IP_OPTIONS: [IPPROTO_IP, 4],
  IP_PKTINFO: [IPPROTO_IP, 8],
  IP_MTU_DISCOVER: [IPPROTO_IP, 10, 1],
  IP_RECVERR: [IPPROTO_IP, 11],
  IP_BIND_ADDRESS_NO_PORT: [IPPROTO_IP, 24],
  IP_MULTICAST_ALL: [IPPROTO_IP, 49, 1],
  IPV6_UNICAST_HOPS: [IPPROTO_IPV6, 16, 64],
  IPV6_MULTICAST_HOPS: [IPPROTO_IPV6, 18, 1],
  IPV6_RECVERR: [IPPROTO_IPV6, 25],
  IPV6_V6ONLY: [IPPROTO_IPV6, 26],
  IPV6_RECVPKTINFO: [IPPROTO_IPV6, 49],
  IPV6_TCLASS: [IPPROTO_IPV6, 67],
  TCP_NODELAY: [IPPROTO_TCP, 1],
  TCP_MAXSEG: [IPPROTO_TCP, 2, 1448],
  TCP_CORK: [IPPROTO_TCP, 3],
  TCP_KEEPIDLE: [IPPROTO_TCP, 4, 7200],
  TCP_KEEPINTVL: [IPPROTO_TCP, 5, 75],
  TCP_KEEPCNT: [IPPROTO_TCP, 6, 9],
  TCP_DEFER_ACCEPT: [IPPROTO_TCP, 9],
  TCP_QUICKACK: [IPPROTO_TCP, 12, 1],
  TCP_USER_TIMEOUT: [IPPROTO_TCP, 18],
  TCP_FASTOPEN: [IPPROTO_TCP, 23],
  TCP_NOTSENT_LOWAT: [IPPROTO_TCP, 25],
} satisfies Record<string, Declaration>;

export type OptionName = keyof typeof declarations;

export function optionNamed(level: number, number: number): OptionName | undefined {
  const names = Object.keys(declarations) as OptionName[];
  return names.find((name) => declarations[name][0] === level && declarations[name][1] === number);
}

export class SocketOptionValues {
  /** `SO_LINGER`. Only a time of 0 has an effect. */
  lingerSeconds: number | undefined;
  readonly #values: Map<OptionName, number>;

  constructor(inherited?: SocketOptionValues) {
    this.#values = new Map(inherited === undefined ? [] : inherited.#values);
    this.lingerSeconds = inherited?.lingerSeconds;
  }

  get(name: OptionName): number {
    return this.#values.get(name) ?? declarations[name][2] ?? 0;
  }

  set(name: OptionName, value: number): void {
    this.#values.set(name, value);
  }
}
