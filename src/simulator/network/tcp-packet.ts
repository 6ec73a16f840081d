/** Recognizes the TCP segments of programs by their header. */
import type { AnyPacket } from '../../contract/index.ts';

/** A packet of the simulated TCP. */
export interface TcpPacket extends AnyPacket {
  readonly connection: string;
  readonly sequence: number;
}

export function isTcpPacket(packet: AnyPacket): packet is TcpPacket {
  return 'connection' in packet && typeof packet.connection === 'string' && 'sequence' in packet;
}
