/**
 * TCP segments and UDP datagrams as simulated packets. Sequence numbers count bytes from 0 and never wrap; a FIN
 * counts as one.
 */
import { format } from '../../../contract/bytes/index.ts';
import type { Codec } from '../../../contract/index.ts';
import type { ProgramPacketKind } from '../../../scenario/check-programs.ts';

const { byteString, framed, text, u32, u53, variants } = format;

const header = {
  /** Chosen by the client and unique within a run. It replaces the ports and the client's initial sequence number. */
  connection: text,
  /** Replaces the server's initial sequence number: each SYN that opens a connection gets a new one. 0 in a SYN. */
  epoch: u53,
  sequence: u53,
  acknowledged: u53,
  /** The right edge of the sender's receive window. */
  windowEnd: u53,
};

const udpHeader = { sourcePort: u32, port: u32 };

const packetFormat = variants({
  syn: { ...header, sourcePort: u32, port: u32 },
  'syn-ack': header,
  data: { ...header, bytes: byteString },
  ack: header,
  /** A keep-alive or zero-window probe. */
  probe: header,
  fin: header,
  rst: header,
  udp: { ...udpHeader, bytes: byteString },
  /** ICMP's answer to a datagram that no socket takes. Its ports are those that a reply would have. */
  'port-unreachable': udpHeader,
} satisfies Record<ProgramPacketKind, unknown>);
export type MachinePacket = format.ValueOf<typeof packetFormat>;

export type TcpSegment = Extract<MachinePacket, { readonly connection: string }>;
export type UdpPacket = Exclude<MachinePacket, TcpSegment>;
export type Syn = Extract<MachinePacket, { readonly kind: 'syn' }>;

export const codec: Codec<MachinePacket> = {
  ...framed(packetFormat),
  // A replay finds the packet to drop or delay as the nth of its kind on its connection. A byte offset would change
  // with each earlier message.
  key: (packet) => ('connection' in packet ? packet.connection : `${packet.sourcePort}.${packet.port}`),
};

/** The answer to a segment that belongs to no connection (RFC 9293, 3.10.7.1). */
export function resetFor({ connection, epoch, acknowledged }: TcpSegment): TcpSegment {
  return { kind: 'rst', connection, epoch, sequence: acknowledged, acknowledged: 0, windowEnd: 0 };
}
