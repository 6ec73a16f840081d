/**
 * Writes the packets of a trace as a pcapng file. Each packet is captured as it leaves its sender, and has a comment if
 * the network then drops it. Left out: traffic within a machine.
 *
 * With its default settings, Wireshark reassembles messages correctly only if it gets each byte of a stream once and in
 * order. The capture point gives the order, and a retransmission is captured without its payload.
 */
import { defined } from '../../../../base/assert.ts';
import type { NodeId } from '../../../../contract/index.ts';
import type { TraceEntry, Tracer } from '../../../../simulator/index.ts';
import { hashText } from '../../../../simulator/random/index.ts';
import { addressOf } from '../addresses.ts';
import type { Packet, Syn, TcpPacket, UdpPacket } from '../packets.ts';
import { type Endpoint, portUnreachablePacket, tcpFlags, tcpPacket, udpPacket } from './ip.ts';
import { headerBlocks, packetBlock } from './pcapng.ts';

interface Sent {
  readonly packet: TcpPacket;
  readonly comment: string | undefined;
}

/** One end of a connection. */
interface Sender extends Endpoint {
  readonly initialSequence: number;
  /** The offset in its stream up to which everything is captured. */
  capturedEnd: number;
  /** Its packets after a gap, by ascending offset. */
  readonly waiting: Sent[];
}

interface Connection {
  readonly clientNode: NodeId;
  readonly client: Sender;
  readonly server: Sender;
}

export class Capture implements Tracer {
  readonly #write: (block: Uint8Array) => void;
  readonly #connections = new Map<string, Connection>();

  /** `names` are those of all nodes, in the order of their ids. The file is valid after each call of `write`. */
  constructor(names: readonly string[], write: (block: Uint8Array) => void) {
    this.#write = write;
    write(headerBlocks(names.map((name, index) => ({ name, address: addressBytesOf(index + 1) }))));
  }

  record({ what, name, detail, atUs, node, other }: TraceEntry): void {
    // A packet for a machine that is down was captured when it was sent.
    if (what !== 'send' && (what !== 'lost' || name === 'down')) return;
    const packet = detail as Packet;
    const comment = name && `lost in the network (${name})`;
    if (!('connection' in packet)) {
      const ipPacket = ipPacketOf(packet, node, other);
      this.#write(packetBlock(atUs, ipPacket, ipPacket.length, comment));
      return;
    }
    if (packet.kind === 'syn' && !this.#connections.has(packet.connection))
      this.#connections.set(packet.connection, connectionOf(packet, node, other));
    const { clientNode, client, server } = defined(this.#connections.get(packet.connection), 'the connection');
    const from = node === clientNode ? client : server;
    const to = node === clientNode ? server : client;
    const sent = { packet, comment };
    if (packet.kind !== 'data' && packet.kind !== 'fin') {
      this.#capture(sent, from, to, atUs);
      return;
    }
    // The trace lacks the packets of a machine that is offline. Data after such a gap waits for the retransmission.
    const { waiting } = from;
    waiting.splice(waiting.findLastIndex((each) => each.packet.sequence <= packet.sequence) + 1, 0, sent);
    for (let next = waiting[0]; next !== undefined && next.packet.sequence <= from.capturedEnd; next = waiting[0]) {
      waiting.shift();
      this.#capture(next, from, to, atUs);
    }
  }

  #capture({ packet, comment }: Sent, from: Sender, to: Sender, atUs: number): void {
    const { kind, sequence } = packet;
    const { capturedEnd } = from;
    const bytes = kind === 'data' ? packet.bytes : new Uint8Array(0);
    const end = sequence + (kind === 'fin' ? 1 : bytes.length);
    const isNew = end > sequence && end > capturedEnd;
    if (isNew) from.capturedEnd = end;
    // A retransmission may end with new bytes. An ACK may follow a gap.
    const offset = isNew ? capturedEnd : Math.min(sequence, capturedEnd);
    const payload = isNew ? bytes.subarray(offset - sequence) : bytes;
    const ipPacket = tcpPacket({ from, to, payload, ...headerOf({ ...packet, sequence: offset }, from, to) });
    this.#write(packetBlock(atUs, ipPacket, ipPacket.length - (isNew ? 0 : payload.length), comment));
  }
}

function addressBytesOf(node: NodeId): Uint8Array {
  return Uint8Array.from(addressOf(node).split('.'), Number);
}

function ipPacketOf(packet: UdpPacket, sender: NodeId, receiver: NodeId): Uint8Array {
  const from = { address: addressBytesOf(sender), port: packet.sourcePort };
  const to = { address: addressBytesOf(receiver), port: packet.port };
  return packet.kind === 'udp' ? udpPacket(from, to, packet.bytes) : portUnreachablePacket(from, to);
}

/** A port may be used again, and Wireshark tells its connections apart by their initial sequence numbers. */
function connectionOf({ connection, sourcePort, port }: Syn, clientNode: NodeId, serverNode: NodeId): Connection {
  const senderOf = (node: NodeId, port: number): Sender => ({
    address: addressBytesOf(node),
    port,
    initialSequence: hashText(`${connection} ${node}`) >>> 0,
    capturedEnd: 0,
    waiting: [],
  });
  return { clientNode, client: senderOf(clientNode, sourcePort), server: senderOf(serverNode, port) };
}

const flagsOfKinds: Readonly<Record<TcpPacket['kind'], number>> = {
  syn: tcpFlags.syn,
  'syn-ack': tcpFlags.syn | tcpFlags.ack,
  data: tcpFlags.push | tcpFlags.ack,
  ack: tcpFlags.ack,
  probe: tcpFlags.ack,
  fin: tcpFlags.fin | tcpFlags.ack,
  rst: tcpFlags.rst | tcpFlags.ack,
};

function headerOf({ kind, sequence, acknowledged, windowEnd }: TcpPacket, from: Sender, to: Sender) {
  // A SYN has the number before the first byte, and a probe repeats the number before the next one.
  const offset = kind === 'syn' || kind === 'syn-ack' || kind === 'probe' ? sequence - 1 : sequence;
  // A machine that has lost the connection knows nothing to acknowledge (RFC 9293, 3.10.7.1).
  const isBareReset = kind === 'rst' && windowEnd === 0 && sequence > 0;
  return {
    flags: isBareReset ? tcpFlags.rst : flagsOfKinds[kind],
    sequence: from.initialSequence + 1 + offset,
    acknowledged: to.initialSequence + 1 + acknowledged,
    windowBytes: Math.max(0, windowEnd - acknowledged),
  };
}
