import type { AnyPacket, NodeId } from '../../contract/index.ts';
import type { SourceLine } from '../engine/trace.ts';

/** A packet that a process with a capacity has sent, and that has not left its node yet. */
export interface OutgoingPacket {
  readonly to: NodeId;
  readonly packet: AnyPacket;
  /** The packet as it travels: encoded, or as it is. */
  readonly wirePacket: AnyPacket;
  readonly contentHash: number;
  /** The codec's name for the packet. */
  readonly key: string | undefined;
  /** The number of the event whose handler has sent it. */
  readonly cause: number;
  readonly source: SourceLine | undefined;
}
