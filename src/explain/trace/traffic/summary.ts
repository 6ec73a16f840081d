/**
 * Summarizes the network packets of programs. Few packets are ever shown, so the summary is computed on demand and not
 * stored.
 */
import type { AnyPacket } from '../../../contract/index.ts';
import { isTcpPacket, type TcpPacket } from '../../../simulator/network/tcp-packet.ts';
import { isSegment } from '../mentions.ts';
import { describeBytes } from './describe-bytes.ts';

/** The fields that only some kinds of segments and datagrams have. */
type Fields = Readonly<Partial<Record<'sourcePort' | 'port' | 'epoch' | 'bytes', unknown>>>;

const controlSegments = new Map([
  ['syn-ack', 'SYN-ACK'],
  ['ack', 'ACK'],
  ['probe', 'a TCP probe'],
  ['fin', 'FIN'],
  ['rst', 'RST'],
]);

/**
 * Returns a one-line summary of a packet. For a protocol's packet, returns its `summary` field, or undefined if it has
 * none.
 */
export function summaryOf(packet: AnyPacket & Fields): string | undefined {
  const { kind, summary, sourcePort, port, bytes } = packet;
  if (typeof summary === 'string') return summary;
  if (isTcpPacket(packet)) return summaryOfSegment(packet);
  if (typeof sourcePort !== 'number') return undefined;
  if (kind === 'port-unreachable') return `ICMP: UDP port ${sourcePort} is unreachable`;
  if (kind === 'udp' && bytes instanceof Uint8Array) return `UDP to port ${port}: ${describeBytes(bytes) || 'empty'}`;
  return undefined;
}

function summaryOfSegment(packet: TcpPacket & Fields): string | undefined {
  if (packet.kind === 'syn') return `SYN to port ${packet.port}`;
  // In the simulated TCP, only a SYN and its reply have `epoch` 0. So this RST refuses a connection.
  if (packet.kind === 'rst' && packet.epoch === 0) return 'RST (connection refused)';
  const control = controlSegments.get(packet.kind);
  return isSegment(packet) ? describeBytes(packet.bytes) : control;
}
