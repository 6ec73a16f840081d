/** The `TCP` of Node's binding `tcp_wrap`, after libuv's src/unix/tcp.c. */
import { isFailure } from '../../../machine/failure.ts';
import type { Family, InetAddress } from '../../../machine/network/calls.ts';
import { binding, simulator } from '../system.ts';
import { SocketHandle } from './socket-handle.ts';
import { type StreamRequest, statusCodeOf, uvError } from './stream-handle.ts';

const { constants } = binding('tcp_wrap');

/** `tcp_keepalive_time`, `tcp_keepalive_intvl` and `tcp_keepalive_probes` */
const kernelKeepAlive = { idleUs: 7_200_000_000, intervalUs: 75_000_000, probes: 9 };

export class TCP extends SocketHandle {
  /** libuv reports `EADDRINUSE` of `bind` at the next call. */
  #delayedStatus = 0;
  #keepAlive = kernelKeepAlive;
  #typeOfService = 0;

  constructor(type: number) {
    super(type === constants.SERVER ? 'TCPSERVERWRAP' : 'TCPWRAP');
  }

  bind(address: string, port: number, flags = 0): number {
    return this.#bind('inet', address, port, flags);
  }

  bind6(address: string, port: number, flags = 0): number {
    return this.#bind('inet6', address, port, flags);
  }

  override listen(): number {
    this.ensureSocket('inet');
    return this.#delayedStatus || super.listen();
  }

  connect(request: StreamRequest, address: string, port: number): number {
    return this.#connect(request, 'inet', address, port);
  }

  connect6(request: StreamRequest, address: string, port: number): number {
    return this.#connect(request, 'inet6', address, port);
  }

  getsockname(result: object): number {
    return this.#fillAddress('localAddress', result);
  }

  getpeername(result: object): number {
    return this.#fillAddress('peerAddress', result);
  }

  setNoDelay(noDelay: boolean): number {
    return this.setOptions({ noDelay });
  }

  /** Without a delay, libuv switches keep-alive on and leaves its times as they are. */
  setKeepAlive(isOn: boolean, delaySeconds: number, intervalSeconds = 1, probes = 10): number {
    if (isOn && delaySeconds > 0 && intervalSeconds > 0 && probes > 0) {
      this.#keepAlive = { idleUs: delaySeconds * 1e6, intervalUs: intervalSeconds * 1e6, probes };
    }
    return this.setOptions({ keepAlive: isOn && this.#keepAlive });
  }

  setTypeOfService(type: number): number {
    this.#typeOfService = type;
    return 0;
  }

  getTypeOfService(): number {
    return this.#typeOfService;
  }

  protected createAcceptedHandle(): TCP {
    return new TCP(constants.SOCKET);
  }

  #bind(family: Family, text: string, port: number, flags: number): number {
    const address = parseAddress(family, text, port);
    if (address === undefined) return uvError('EINVAL');
    this.setOptions({
      ipv6Only: (flags & constants.UV_TCP_IPV6ONLY) !== 0,
      reusePort: (flags & constants.UV_TCP_REUSEPORT) !== 0,
    });
    const status = statusCodeOf(simulator.sockets.bind(this.ensureSocket(family), address));
    if (status !== uvError('EADDRINUSE')) return status;
    this.#delayedStatus = status;
    return 0;
  }

  #connect(request: StreamRequest, family: Family, text: string, port: number): number {
    const address = parseAddress(family, text, port);
    if (address === undefined) return uvError('EINVAL');
    if (this.#delayedStatus !== 0) return this.failConnect(request, this.#delayedStatus);
    return this.startConnect(request, family, address);
  }

  #fillAddress(call: 'localAddress' | 'peerAddress', result: object): number {
    if (this.#delayedStatus !== 0 || this.socket === undefined) return this.#delayedStatus || uvError('EBADF');
    const name = simulator.sockets[call](this.socket);
    if (isFailure(name)) return statusCodeOf(name);
    Object.assign(result, describeAddress(name as InetAddress));
    return 0;
  }
}

export function describeAddress({ address, port }: InetAddress): object {
  return { address, family: address.includes(':') ? 'IPv6' : 'IPv4', port };
}

export function parseAddress(family: Family, text: string, port: number): InetAddress | undefined {
  const address: string | undefined = binding('cares_wrap').canonicalizeIP(text);
  if (address === undefined || address.includes(':') !== (family === 'inet6')) return undefined;
  return { address, port: port & 0xffff };
}
