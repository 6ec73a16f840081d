/**
 * Packets of the Raft chat as bytes: one frame each. The frame's checksum turns a packet with flipped bits into
 * garbage, which the receiver drops.
 */
import { framed } from '../../../contract/bytes/format.ts';
import type { Codec } from '../../../contract/index.ts';
import { packetFormat, type RaftChatPacket } from './packets.ts';

export const codec: Codec<RaftChatPacket> = { ...framed(packetFormat), key: packetKey };

/** Distinguishes a packet from others of its kind. */
function packetKey(packet: RaftChatPacket): string | undefined {
  switch (packet.kind) {
    case 'requestVote':
    case 'requestVoteResponse':
      return `${packet.isPreVote ? 'pre-' : ''}${packet.term}`;
    case 'appendEntries':
      return `${packet.term}/${packet.prevLogIndex}+${packet.entries.length}`;
    case 'appendEntriesResponse':
      return `${packet.term}/${packet.index}`;
    case 'snapshotChunk':
      return `${packet.index}@${packet.from}`;
    case 'effects':
      return `${packet.after}-${packet.through}`;
    case 'page':
      return `${packet.page.room}#${packet.page.from}`;
    case 'fetch':
    case 'fetchResponse':
      return `${packet.room}#${packet.from}`;
    case 'submit':
      return `${packet.client}/${packet.room}/${packet.first}+${packet.requests.length}`;
    case 'read':
    case 'readResponse':
      return `${packet.readId}`;
    default:
      return undefined;
  }
}
