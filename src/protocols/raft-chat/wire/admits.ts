/** Authorizes packets from clients. The servers trust every packet that passes this check. */
import type { ClientRights } from '../../../contract/index.ts';
import type { RaftChatPacket } from './packets.ts';

export function admits(packet: RaftChatPacket, { id, mayUseRoom, maySend }: ClientRights): boolean {
  // Replicas key state by client * 2^31 + nonce. A larger nonce would give another client's key.
  if ('nonce' in packet && packet.nonce >= 2 ** 31) return false;
  switch (packet.kind) {
    case 'disconnect':
      return true;
    case 'hello': {
      const rooms = packet.cursors.map(({ room }) => room);
      return rooms.every(mayUseRoom) && new Set(rooms).size === rooms.length;
    }
    case 'ack':
      return mayUseRoom(packet.cursor.room);
    case 'openSession':
    case 'sessionStatus':
    case 'read':
      return packet.client === id && mayUseRoom(packet.room);
    case 'submit':
      // `ClientRights` cannot grant membership changes, so joins and leaves are rejected.
      return (
        packet.client === id &&
        mayUseRoom(packet.room) &&
        packet.requests.every(
          (request) => request.room === packet.room && request.kind === 'message' && maySend(request.bytes),
        )
      );
    default:
      return false;
  }
}
