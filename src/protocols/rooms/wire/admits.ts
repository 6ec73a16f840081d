/** Which packets a client may send. Gateways and replicas believe every packet that they get. */
import type { ClientRights } from '../../../contract/index.ts';
import type { Packet } from './packets.ts';

export function admits(packet: Packet, { id, mayUseRoom, maySend }: ClientRights): boolean {
  switch (packet.kind) {
    case 'disconnect':
      return true;
    case 'hello':
      return packet.cursors.every(({ room }) => mayUseRoom(room));
    case 'ack':
      return mayUseRoom(packet.cursor.room);
    case 'openSession':
    case 'sessionStatus':
    case 'read':
    case 'setTyping':
    case 'presence':
      return packet.client === id && mayUseRoom(packet.room);
    case 'submit':
      // Rights give no say over memberships, so joins and leaves are not admitted.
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
