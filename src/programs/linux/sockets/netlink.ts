/**
 * The parts of rtnetlink(7) that getifaddrs(3) and browsers need: lists of links and addresses, and notifications about
 * the carrier. Other requests fail.
 */
import type { MachineEvent } from '../../machine/guest.ts';
import { isIpv6, isLoopback } from '../../machine/network/addresses.ts';
import { POLLIN, POLLOUT } from '../descriptors/description.ts';
import type { Call, Result } from '../kernel/call.ts';
import { errno, fail } from '../kernel/errno.ts';
import type { Kernel, Subsystem } from '../kernel/kernel.ts';
import { alignUp, encode, i32, struct, u8, u16, u32 } from '../kernel/struct.ts';
import { AF_INET, AF_INET6, AF_NETLINK, AF_UNSPEC, addressBytes } from './addresses.ts';
import { Inbox } from './inbox.ts';
import { interfacesOf, type NetworkInterface } from './interfaces.ts';
import { Socket, type SocketMessage } from './socket.ts';

const NLMSG_ERROR = 2;
const NLMSG_DONE = 3;
const NLM_F_MULTI = 2;
const RTM_NEWLINK = 16;
const RTM_GETLINK = 18;
const RTM_NEWADDR = 20;
const RTM_GETADDR = 22;
const RTMGRP_LINK = 1;
const IFLA_ADDRESS = 1;
const IFLA_IFNAME = 3;
const IFLA_MTU = 4;
const IFA_ADDRESS = 1;
const IFA_LOCAL = 2;
const IFA_LABEL = 3;
const IFA_F_PERMANENT = 0x80;
const RT_SCOPE_HOST = 254;

const sockaddrNl = struct({ family: u16, port: u32, groups: u32 });
const nlmsghdr = struct({ length: u32, type: u16, flags: u16, sequence: u32, port: u32 });
const ifinfomsg = struct({ family: u8, hardwareType: u16, index: i32, flags: u32, change: u32 });
const ifaddrmsg = struct({ family: u8, prefixLength: u8, flags: u8, scope: u8, index: u32 });
const rtattr = struct({ length: u16, type: u16 });

interface Reply {
  readonly type: number;
  readonly parts: readonly Buffer[];
}

/** The sockets in the multicast group `RTMGRP_LINK`. */
export class LinkWatchers implements Subsystem {
  readonly sockets = new Set<NetlinkSocket>();
  readonly #kernel: Kernel;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  onEvent(event: MachineEvent): void {
    if (event.type !== 'link') return;
    const [, ethernet] = interfacesOf(this.#kernel, event.hasCarrier);
    for (const socket of this.sockets) socket.announce(describeLink(ethernet));
  }
}

export class NetlinkSocket extends Socket {
  readonly #receiveBuffer = new Inbox();
  #port = 0;
  #groups = 0;
  #watchers: LinkWatchers | undefined;

  override poll(): number {
    return POLLOUT | (this.#receiveBuffer.first ? POLLIN : 0);
  }

  bind({ kernel, process }: Call, name?: Buffer): void {
    this.#port ||= process.pid;
    if (name === undefined) return;
    this.#groups = name.length < sockaddrNl.size ? fail('EINVAL') : sockaddrNl.decode(name).groups;
    if (!(this.#groups & RTMGRP_LINK)) return;
    this.#watchers = kernel.get(LinkWatchers);
    this.#watchers.sockets.add(this);
    kernel.machine.link.watch();
  }

  connect(call: Call): Result {
    this.bind(call);
    return 0;
  }

  localName(): Buffer {
    return encode(sockaddrNl, { family: AF_NETLINK, port: this.#port, groups: this.#groups });
  }

  peerName(): Buffer {
    return encode(sockaddrNl, { family: AF_NETLINK });
  }

  send(call: Call, message: SocketMessage): number {
    const request = Buffer.from(message.bytes);
    if (request.length < nlmsghdr.size) fail('EINVAL');
    if (this.#receiveBuffer.freeBytes === 0) fail('ENOBUFS');
    this.bind(call);
    const { sequence } = nlmsghdr.decode(request);
    const replies = repliesTo(request, interfacesOf(call.kernel)).map((reply) =>
      encodeReply(reply, { flags: reply.type === NLMSG_ERROR ? 0 : NLM_F_MULTI, sequence, port: this.#port }),
    );
    this.#receiveBuffer.add({ bytes: Buffer.concat(replies), name: this.peerName() });
    this.notify(POLLIN);
    return request.length;
  }

  receive(_call: Call, _length: number, isPeek: boolean): SocketMessage | undefined {
    return this.#receiveBuffer.takeDatagram(isPeek);
  }

  announce(change: Reply): void {
    const name = encode(sockaddrNl, { family: AF_NETLINK, groups: RTMGRP_LINK });
    this.#receiveBuffer.add({ bytes: encodeReply(change, { flags: 0, sequence: 0, port: 0 }), name });
    this.notify(POLLIN);
  }

  protected override onClose(): void {
    this.#watchers?.sockets.delete(this);
  }
}

function encodeReply({ type, parts }: Reply, header: Record<'flags' | 'sequence' | 'port', number>): Buffer {
  const body = Buffer.concat(parts);
  return Buffer.concat([encode(nlmsghdr, { ...header, length: nlmsghdr.size + body.length, type }), body]);
}

function repliesTo(request: Buffer, devices: readonly NetworkInterface[]): readonly Reply[] {
  const { type } = nlmsghdr.decode(request);
  const family = request[nlmsghdr.size] ?? AF_UNSPEC;
  const done = { type: NLMSG_DONE, parts: [encode(i32, 0)] };
  if (type === RTM_GETLINK) return [...devices.map(describeLink), done];
  if (type === RTM_GETADDR) return [...devices.flatMap((device) => describeAddresses(device, family)), done];
  return [{ type: NLMSG_ERROR, parts: [encode(i32, -errno.EOPNOTSUPP), request.subarray(0, nlmsghdr.size)] }];
}

function describeLink(device: NetworkInterface): Reply {
  const parts = [
    encode(ifinfomsg, device),
    attribute(IFLA_IFNAME, Buffer.from(`${device.name}\0`)),
    attribute(IFLA_MTU, encode(u32, device.mtu)),
    attribute(IFLA_ADDRESS, device.hardwareAddress),
  ];
  return { type: RTM_NEWLINK, parts };
}

function describeAddresses({ addresses, index, name }: NetworkInterface, wantedFamily: number): readonly Reply[] {
  return addresses.flatMap((address) => {
    const family = isIpv6(address) ? AF_INET6 : AF_INET;
    const prefixLength = isIpv6(address) ? 128 : 8;
    if (wantedFamily !== AF_UNSPEC && wantedFamily !== family) return [];
    const scope = isLoopback(address) ? RT_SCOPE_HOST : 0;
    const bytes = addressBytes(address);
    const parts = [
      encode(ifaddrmsg, { family, prefixLength, flags: IFA_F_PERMANENT, scope, index }),
      attribute(IFA_ADDRESS, bytes),
    ];
    if (family === AF_INET) parts.push(attribute(IFA_LOCAL, bytes), attribute(IFA_LABEL, Buffer.from(`${name}\0`)));
    return [{ type: RTM_NEWADDR, parts }];
  });
}

function attribute(type: number, value: Buffer): Buffer {
  const length = rtattr.size + value.length;
  return Buffer.concat([encode(rtattr, { length, type }), value], alignUp(length, u32.size));
}
