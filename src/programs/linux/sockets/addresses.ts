/** `struct sockaddr` of each family: ip(7), ipv6(7) and unix(7). */
import { SocketAddress } from 'node:net';
import { isIpv6 } from '../../machine/network/addresses.ts';
import type { InetAddress } from '../../machine/network/calls.ts';
import { fail } from '../kernel/errno.ts';
import { array, type CType, chars, encode, struct, u16, u32 } from '../kernel/struct.ts';

export const AF_UNSPEC = 0;
export const AF_UNIX = 1;
export const AF_INET = 2;
export const AF_INET6 = 10;
export const AF_NETLINK = 16;

/** In network byte order. */
export const be16: CType<number> = {
  size: 2,
  alignment: 2,
  decode: (bytes, offset) => bytes.readUInt16BE(offset),
  encodeInto: (bytes, offset, value) => bytes.writeUInt16BE(value, offset),
};

const ipv6Groups = array(be16, 8);
const sockaddrIn = struct({ family: u16, port: be16, address: chars(4), padding: chars(8) });
const sockaddrIn6 = struct({ family: u16, port: be16, flow: u32, address: chars(16), scope: u32 });
const sockaddrUn = struct({ family: u16, path: chars(108) });

export function familyOf(name: Buffer): number {
  return name.length < u16.size ? fail('EINVAL') : u16.decode(name);
}

export function decodeInet(name: Buffer, family: number): InetAddress {
  const type = family === AF_INET ? sockaddrIn : sockaddrIn6;
  if (name.length < type.size) fail('EINVAL');
  if (familyOf(name) !== family) fail('EAFNOSUPPORT');
  const { address, port } = type.decode(name);
  if (family === AF_INET) return { address: address.join('.'), port };
  const groups = ipv6Groups.decode(address).map((group) => group.toString(16));
  return { address: new SocketAddress({ address: groups.join(':'), family: 'ipv6' }).address, port };
}

export function encodeInet({ address, port }: InetAddress): Buffer {
  const type = isIpv6(address) ? sockaddrIn6 : sockaddrIn;
  const family = isIpv6(address) ? AF_INET6 : AF_INET;
  return encode(type, { family, port, address: addressBytes(address) });
}

/** A machine's IPv6 addresses are only `::`, `::1` and mapped IPv4 addresses. */
export function addressBytes(address: string): Buffer {
  if (!isIpv6(address)) return Buffer.from(address.split('.').map(Number));
  const groups = address.split(':');
  const end = Buffer.concat(
    groups.map((group) => (group.includes('.') ? addressBytes(group) : encode(be16, Number(`0x0${group}`)))),
  );
  return Buffer.concat([Buffer.alloc(ipv6Groups.size - end.length), end]);
}

/** An abstract name starts with a zero byte, and may hold any bytes. */
export function decodeUnix(name: Buffer): string {
  if (familyOf(name) !== AF_UNIX || name.length > sockaddrUn.size) fail('EINVAL');
  const path = name.subarray(u16.size);
  return path[0] === 0 ? path.toString('latin1') : path.toString().replace(/\0.*/s, '');
}

export function encodeUnix(path: string): Buffer {
  const bytes = path === '' || path.startsWith('\0') ? Buffer.from(path, 'latin1') : Buffer.from(`${path}\0`);
  return Buffer.concat([encode(u16, AF_UNIX), bytes]);
}
