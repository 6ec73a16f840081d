/**
 * A small chat server: start here to see what a protocol looks like. One server keeps the rooms and a file to recover
 * them from; clients retry until they are answered. Its mutant acknowledges before the sync, as many chat servers do.
 */
import type { NodeSpec, Protocol, Topology } from '../../contract/index.ts';
import { ChatServerClient } from './client.ts';
import { ChatDiskReader } from './disk-reader.ts';
import { logFile } from './log.ts';
import { type ChatPacket, codec } from './packets.ts';
import { Server, type ServerOptions } from './server.ts';

const server = 1;

/** The server is node 1, the clients follow. */
function layout(
  { clients, rooms }: Topology,
  acknowledgeAfter: ServerOptions['acknowledgeAfter'],
): readonly NodeSpec<ChatPacket>[] {
  const members = new Map(rooms.map((room) => [room.name, room.members.map((number) => server + number)]));
  return [
    {
      name: 'chat1',
      role: 'replica',
      shard: 1,
      boot: (host) => new Server(host, { rooms: members, acknowledgeAfter }),
      initialFiles: () => new Map([[logFile, new Uint8Array(0)]]),
    },
    ...Array.from({ length: clients }, (_, index): NodeSpec<ChatPacket> => {
      return { name: `c${index + 1}`, role: 'client', boot: (host) => new ChatServerClient(host, server) };
    }),
  ];
}

export const chatServer: Protocol<ChatPacket> = {
  name: 'chat-server',
  summary: 'A small chat server: one process, one file, and clients that retry.',
  topologyOptions: [],
  codec,
  commands: {},
  heartbeats: ['heartbeat', 'alive'],
  heartbeatsNeedTimers: true,
  observes: ['connected', 'disconnected', 'applied', 'memberJoined', 'memberLeft', 'readStarted', 'readReturned'],
  layout: (topology) => layout(topology, 'sync'),
  diskReader: (node) => (node.role === 'replica' ? new ChatDiskReader(server) : undefined),
  mutants: {
    'ack-before-sync': {
      summary: 'The server acknowledges and shows a message once it is written, and syncs it later.',
      breaks: ['persisted', 'all-or-nothing'],
      // Without the disk reader, the checker finds the mistake as users do: when a message is gone.
      apply: ({ diskReader: _, ...protocol }) => ({
        ...protocol,
        layout: (topology) => layout(topology, 'write'),
      }),
    },
  },
};
