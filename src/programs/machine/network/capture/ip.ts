/** IPv4 packets (RFC 791, 3.1) as bytes, with TCP (RFC 9293, 3.1), UDP (RFC 768) or ICMP (RFC 792). */
import { mssBytes } from '../tcp-defaults.ts';

export const tcpFlags = { fin: 0x01, syn: 0x02, rst: 0x04, push: 0x08, ack: 0x10 };

export interface Endpoint {
  readonly address: Uint8Array;
  readonly port: number;
}

interface TcpSegment {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly flags: number;
  /** Both numbers may exceed 32 bits, and wrap. */
  readonly sequence: number;
  readonly acknowledged: number;
  readonly windowBytes: number;
  readonly payload: Uint8Array;
}

const ipHeaderBytes = 20;
const tcpHeaderBytes = 20;
const udpHeaderBytes = 8;
const protocols = { icmp: 1, tcp: 6, udp: 17 };
/** Type 3, code 3, the checksum, and four unused bytes. */
const portUnreachableHeader = Uint8Array.of(3, 3, 0, 0, 0, 0, 0, 0);
const dontFragment = 0x4000;
const timeToLive = 64;
const windowScale = 7;
/** The maximum segment size, padding, and the window scale (RFC 7323). */
const synOptions = [2, 4, mssBytes >> 8, mssBytes & 0xff, 1, 3, 3, windowScale];

export function tcpPacket({ from, to, flags, sequence, acknowledged, windowBytes, payload }: TcpSegment): Uint8Array {
  const isSyn = (flags & tcpFlags.syn) !== 0;
  const options = isSyn ? synOptions : [];
  const payloadAt = tcpHeaderBytes + options.length;
  const tcp = Buffer.alloc(payloadAt + payload.length);
  tcp.writeUInt16BE(from.port, 0);
  tcp.writeUInt16BE(to.port, 2);
  tcp.writeUInt32BE(sequence >>> 0, 4);
  if (flags & tcpFlags.ack) tcp.writeUInt32BE(acknowledged >>> 0, 8);
  tcp.set([(payloadAt / 4) << 4, flags], 12);
  tcp.writeUInt16BE(Math.min(0xffff, isSyn ? windowBytes : Math.ceil(windowBytes / 2 ** windowScale)), 14);
  tcp.set(options, tcpHeaderBytes);
  tcp.set(payload, payloadAt);
  tcp.writeUInt16BE(transportChecksumOf(from, to, protocols.tcp, tcp), 16);
  return ipPacket(from, to, protocols.tcp, tcp);
}

export function udpPacket(from: Endpoint, to: Endpoint, payload: Uint8Array): Uint8Array {
  const udp = Buffer.concat([Buffer.alloc(udpHeaderBytes), payload]);
  udp.writeUInt16BE(from.port, 0);
  udp.writeUInt16BE(to.port, 2);
  udp.writeUInt16BE(udp.length, 4);
  // 0 would mean that the datagram has no checksum.
  udp.writeUInt16BE(transportChecksumOf(from, to, protocols.udp, udp) || 0xffff, 6);
  return ipPacket(from, to, protocols.udp, udp);
}

/** The message quotes the refused datagram, here without its payload. */
export function portUnreachablePacket(from: Endpoint, to: Endpoint): Uint8Array {
  const icmp = Buffer.concat([portUnreachableHeader, udpPacket(to, from, new Uint8Array(0))]);
  icmp.writeUInt16BE(checksumOf(sumOf(icmp)), 2);
  return ipPacket(from, to, protocols.icmp, icmp);
}

function ipPacket(from: Endpoint, to: Endpoint, protocol: number, payload: Uint8Array): Uint8Array {
  const ip = Buffer.alloc(ipHeaderBytes);
  ip.writeUInt8(0x40 | (ipHeaderBytes / 4), 0);
  ip.writeUInt16BE(ipHeaderBytes + payload.length, 2);
  ip.writeUInt16BE(dontFragment, 6);
  ip.set([timeToLive, protocol], 8);
  ip.set(from.address, 12);
  ip.set(to.address, 16);
  ip.writeUInt16BE(checksumOf(sumOf(ip)), 10);
  return Buffer.concat([ip, payload]);
}

/** The checksums of TCP and UDP include a pseudo header. */
function transportChecksumOf(from: Endpoint, to: Endpoint, protocol: number, bytes: Uint8Array): number {
  return checksumOf(sumOf(from.address) + sumOf(to.address) + protocol + bytes.length + sumOf(bytes));
}

/** The sum of the big-endian 16-bit words. */
function sumOf(bytes: Uint8Array): number {
  return bytes.reduce((sum, byte, index) => sum + (index % 2 === 0 ? byte << 8 : byte), 0);
}

/** The complement of a positive sum in one's complement arithmetic (RFC 1071). */
function checksumOf(sum: number): number {
  return 0xffff - (sum % 0xffff || 0xffff);
}
