/** Control messages, as in cmsg(3): descriptors and credentials on Unix sockets, and the destination of a datagram. */

import { defined } from '../../../base/assert.ts';
import { isIpv6, mapIpv4 } from '../../machine/network/addresses.ts';
import type { OpenDescription } from '../descriptors/description.ts';
import { descriptorsOf } from '../descriptors/table.ts';
import type { Call } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import { alignUp, array, chars, encode, i32, i64, struct } from '../kernel/struct.ts';
import { addressBytes } from './addresses.ts';
import { interfacesOf } from './interfaces.ts';
import { IPPROTO_IP, IPPROTO_IPV6, SOL_SOCKET, type SocketOptionValues } from './option-values.ts';
import { type Ucred, ucred } from './socket.ts';

const SCM_RIGHTS = 1;
const SCM_CREDENTIALS = 2;
const IP_PKTINFO = 8;
const IPV6_PKTINFO = 50;
const inPktinfo = struct({ index: i32, local: chars(4), address: chars(4) });
const in6Pktinfo = struct({ address: chars(16), index: i32 });
const cmsghdr = struct({ length: i64, level: i32, type: i32 });

/** The open file descriptions that `SCM_RIGHTS` messages pass. */
export function decodeRights({ process }: Call, control: Buffer): readonly OpenDescription[] {
  const descriptors: number[] = [];
  for (let offset = 0; offset + cmsghdr.size <= control.length;) {
    const { length, level, type } = cmsghdr.decode(control, offset);
    if (length < cmsghdr.size || offset + length > control.length) fail('EINVAL');
    if (level === SOL_SOCKET && type === SCM_RIGHTS) {
      descriptors.push(...array(i32, descriptorsIn(length)).decode(control, offset + cmsghdr.size));
    }
    offset += alignUp(length, cmsghdr.alignment);
  }
  return descriptors.map((descriptor) => descriptorsOf(process).get(descriptor));
}

/** The control messages for a receiver, truncated to the size of its buffer. */
export class ControlBuffer {
  bytes = Buffer.alloc(0);
  isTruncated = false;
  readonly #capacityBytes: number;

  constructor(capacityBytes: number) {
    this.#capacityBytes = capacityBytes;
  }

  addCredentials(sender: Ucred): void {
    this.#add(SOL_SOCKET, SCM_CREDENTIALS, encode(ucred, sender));
  }

  addPacketInfo({ process }: Call, options: SocketOptionValues, destination: string): void {
    const all = interfacesOf(process.kernel);
    // The loopback interface also has the rest of 127.0.0.0/8.
    const { index } = all.find(({ addresses }) => addresses.includes(destination)) ?? defined(all[0], 'loopback');
    if (options.get('IPV6_RECVPKTINFO')) {
      const address = addressBytes(mapIpv4(destination, 'inet6'));
      this.#add(IPPROTO_IPV6, IPV6_PKTINFO, encode(in6Pktinfo, { address, index }));
    }
    if (options.get('IP_PKTINFO') && !isIpv6(destination)) {
      const address = addressBytes(destination);
      this.#add(IPPROTO_IP, IP_PKTINFO, encode(inPktinfo, { index, local: address, address }));
    }
  }

  addRights({ process }: Call, rights: readonly OpenDescription[], flags: number): void {
    const fitting = rights.slice(0, descriptorsIn(this.#capacityBytes - this.bytes.length));
    const descriptors = fitting.map((description) => descriptorsOf(process).add(description, flags));
    if (descriptors.length > 0) this.#add(SOL_SOCKET, SCM_RIGHTS, encode(array(i32, descriptors.length), descriptors));
    this.isTruncated ||= fitting.length < rights.length;
  }

  #add(level: number, type: number, value: Buffer): void {
    const length = Math.min(cmsghdr.size + value.length, this.#capacityBytes - this.bytes.length);
    this.isTruncated ||= length < cmsghdr.size + value.length;
    if (length < cmsghdr.size) return;
    const end = this.bytes.length + length;
    const parts = [this.bytes, encode(cmsghdr, { length, level, type }), value];
    this.bytes = Buffer.concat(parts, Math.min(this.#capacityBytes, alignUp(end, cmsghdr.alignment)));
  }
}

function descriptorsIn(messageBytes: number): number {
  return Math.max(0, Math.floor((messageBytes - cmsghdr.size) / i32.size));
}
