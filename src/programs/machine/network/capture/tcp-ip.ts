/** A TCP segment (RFC 9293, 3.1) in an IPv4 packet (RFC 791, 3.1), as bytes. */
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
const tcpProtocol = 6;
const dontFragment = 0x4000;
const timeToLive = 64;
const windowScale = 7;
/** The maximum segment size, padding, and the window scale (RFC 7323). */
const synOptions = [2, 4, mssBytes >> 8, mssBytes & 0xff, 1, 3, 3, windowScale];

export function ipPacketOf({ from, to, flags, sequence, acknowledged, windowBytes, payload }: TcpSegment): Uint8Array {
  const isSyn = (flags & tcpFlags.syn) !== 0;
  const options = isSyn ? synOptions : [];
  const payloadAt = tcpHeaderBytes + options.length;
  const packet = Buffer.alloc(ipHeaderBytes + payloadAt + payload.length);
  const [ip, tcp] = [packet.subarray(0, ipHeaderBytes), packet.subarray(ipHeaderBytes)];

  ip.writeUInt8(0x40 | (ipHeaderBytes / 4), 0);
  ip.writeUInt16BE(packet.length, 2);
  ip.writeUInt16BE(dontFragment, 6);
  ip.set([timeToLive, tcpProtocol], 8);
  ip.set(from.address, 12);
  ip.set(to.address, 16);
  ip.writeUInt16BE(checksumOf(sumOf(ip)), 10);

  tcp.writeUInt16BE(from.port, 0);
  tcp.writeUInt16BE(to.port, 2);
  tcp.writeUInt32BE(sequence >>> 0, 4);
  if (flags & tcpFlags.ack) tcp.writeUInt32BE(acknowledged >>> 0, 8);
  tcp.set([(payloadAt / 4) << 4, flags], 12);
  tcp.writeUInt16BE(Math.min(0xffff, isSyn ? windowBytes : Math.ceil(windowBytes / 2 ** windowScale)), 14);
  tcp.set(options, tcpHeaderBytes);
  tcp.set(payload, payloadAt);
  const pseudoHeaderSum = sumOf(from.address) + sumOf(to.address) + tcpProtocol + tcp.length;
  tcp.writeUInt16BE(checksumOf(pseudoHeaderSum + sumOf(tcp)), 16);
  return packet;
}

/** The sum of the big-endian 16-bit words. */
function sumOf(bytes: Uint8Array): number {
  let sum = 0;
  for (let at = 0; at < bytes.length; at += 2) sum += (bytes[at]! << 8) + (bytes[at + 1] ?? 0);
  return sum;
}

/** The complement of a positive sum in one's complement arithmetic (RFC 1071). */
function checksumOf(sum: number): number {
  return 0xffff - (sum % 0xffff || 0xffff);
}
