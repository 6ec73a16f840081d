/**
 * Summarizes the network packets of programs. Few packets are ever shown, so the summary is computed on demand and not
 * stored.
 */
import type { AnyPacket, NodeId } from '../../../contract/index.ts';
import { isSegment } from '../../../run/mentions.ts';
import { isPacketEntry, type TraceEntry } from '../../../simulator/index.ts';
import { isTcpPacket, type TcpPacket } from '../../../simulator/network/tcp-packet.ts';
import { type Decoded, describePlain, latin1Of, toLine } from '../../../wire/decoder.ts';
import { Conversation } from './conversation.ts';

/** The fields that only some kinds of segments and datagrams have. */
type Fields = Readonly<Partial<Record<'sourcePort' | 'port' | 'epoch' | 'bytes', unknown>>>;

const maxCharacters = 100;

const controlSegments = new Map([
  ['syn-ack', 'SYN-ACK'],
  ['ack', 'ACK'],
  ['probe', 'a TCP probe'],
  ['fin', 'FIN'],
  ['rst', 'RST'],
]);

/** The entries of a segment's send and arrival share one packet object. */
const messagesOfSegments = new WeakMap<AnyPacket, () => readonly Decoded[]>();

/**
 * Returns a function that takes the entries of one trace in order, so that `summaryOf` knows the protocol of their
 * segments. Without that, and in a retransmission, a segment is text or bytes.
 */
export function segmentFollower(): (entry: TraceEntry) => void {
  const connections = new Map<string, { conversation: Conversation; sentBytes: Map<NodeId, number> }>();
  return (entry) => {
    // A packet that is dropped immediately has no `send` entry.
    if (!isPacketEntry(entry) || (entry.what !== 'send' && entry.what !== 'lost')) return;
    const { node, detail: packet } = entry;
    if (!isSegment(packet)) return;
    const { conversation, sentBytes } = connections.getOrInsertComputed(`${packet.connection} ${packet.epoch}`, () => ({
      conversation: new Conversation(),
      sentBytes: new Map<NodeId, number>(),
    }));
    const repeated = (sentBytes.get(node) ?? 0) - packet.sequence;
    if (repeated >= packet.bytes.length) return;
    if (repeated < 0) conversation.addGap();
    sentBytes.set(node, packet.sequence + packet.bytes.length);
    const messages = conversation.add(node, () => packet.bytes.subarray(Math.max(0, repeated)));
    if (repeated <= 0) messagesOfSegments.set(packet, messages);
  };
}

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
  if (kind === 'udp' && bytes instanceof Uint8Array) return `UDP to port ${port}: ${lineOf(packet, bytes) || 'empty'}`;
  return undefined;
}

function summaryOfSegment(packet: TcpPacket & Fields): string | undefined {
  if (packet.kind === 'syn') return `SYN to port ${packet.port}`;
  // In the simulated TCP, only a SYN and its reply have `epoch` 0. So this RST refuses a connection.
  if (packet.kind === 'rst' && packet.epoch === 0) return 'RST (connection refused)';
  const control = controlSegments.get(packet.kind);
  return isSegment(packet) ? lineOf(packet, packet.bytes) : control;
}

function lineOf(packet: AnyPacket, bytes: Uint8Array): string {
  const messages = messagesOfSegments.get(packet)?.() ?? [describePlain(latin1Of(bytes))];
  return toLine(messages.map(({ text }) => text).join('; '), maxCharacters);
}
