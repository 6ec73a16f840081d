/** The state of one UDP socket: its addresses, its receive buffer and its pending error. No address is IPv4-mapped. */
import type { NodeId } from '../../../contract/index.ts';
import type { FailedCall } from '../failure.ts';
import { acceptsAddress, mapIpv4 } from './addresses.ts';
import type { Datagram, InetAddress, InetFamily, SocketId, UdpOptions } from './calls.ts';

/** `net.core.rmem_default` */
const bufferBytes = 212_992;
/** The size of an `sk_buff`. It also bounds the number of empty datagrams. */
const overheadBytes = 256;

export class MachineUdpSocket {
  readonly id: SocketId;
  readonly family: InetFamily;
  options: UdpOptions = {};
  /** The port is 0 until the socket is bound. */
  local: InetAddress;
  peer: InetAddress | undefined;
  /** The program has chosen the port. */
  isServer = false;
  error: FailedCall | undefined;
  /** The instance that each load balancer has chosen, by `address:port`. As with conntrack, it keeps its choice. */
  readonly flows = new Map<string, { readonly node: NodeId; readonly to: InetAddress }>();
  readonly #queue: Datagram[] = [];
  #queuedBytes = 0;

  constructor(id: SocketId, family: InetFamily) {
    this.id = id;
    this.family = family;
    this.local = { address: family === 'inet' ? '0.0.0.0' : '::', port: 0 };
  }

  get first(): Datagram | undefined {
    return this.#queue[0];
  }

  isBoundTo({ address, port }: InetAddress): boolean {
    return port !== 0 && this.local.port === port && acceptsAddress(this.local.address, address, this.options.ipv6Only);
  }

  isConnectedTo({ address, port }: InetAddress): boolean {
    return this.peer?.address === address && this.peer.port === port;
  }

  /** Returns false if the receive buffer is full. */
  enqueue(bytes: Uint8Array, from: InetAddress, to: InetAddress): boolean {
    if (this.#queuedBytes >= bufferBytes) return false;
    this.#queuedBytes += overheadBytes + bytes.length;
    this.#queue.push({ bytes: new Uint8Array(bytes), from: this.inFamily(from), destination: to.address });
    return true;
  }

  /** A pending error comes before the queued datagrams. */
  receive(isPeek: boolean): Datagram | FailedCall {
    const { first } = this;
    if (first === undefined || this.error !== undefined) return this.takeError() ?? { errno: 'EAGAIN' };
    if (isPeek) return first;
    this.#queuedBytes -= overheadBytes + first.bytes.length;
    this.#queue.shift();
    return first;
  }

  takeError(): FailedCall | undefined {
    const { error } = this;
    this.error = undefined;
    return error;
  }

  inFamily({ address, port }: InetAddress): InetAddress {
    return { address: mapIpv4(address, this.family), port };
  }
}
