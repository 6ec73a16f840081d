// A chat with two tiers, whose store keeps a log on its disk. The manual explains it in tiers.md.
//
//     client ──post, poll────────────▶ web ──▶ store ──▶ log
//     client ◀──ack, page, publish──── web ◀── store
//
// Left out: joins and leaves, retention, backoff, a second store, and corrupt files.
import { type CallbackDisk, defineProtocol, type Host, InvalidTopologyError, type NodeSpec, type Protocol, type RoomId, type Topology, withPromises } from 'tutti/contract';
import { logFile } from './log.ts';
import { LogReader } from './log-reader.ts';
import { type Config, type Packet, startClient, startStore, startWeb } from './nodes.ts';

export default defineProtocol<Packet>({
  name: 'logged-chat',
  tiers: { web: { count: 2 }, store: { count: 1 } },
  topologyOptions: [],
  hasFixedMembers: true,
  layout,
  settings: {
    pageSize: { summary: 'The most messages in one page.', default: 100, min: 1, max: 1_000 },
    pollUs: {
      summary: 'Time after which a client polls and retransmits.',
      default: 500_000,
      min: 1_000,
      max: 60_000_000,
      isDuration: true,
      chaos: { min: 200_000, max: 1_000_000 },
    },
  },
  commands: { web: [{ name: 'drain', followedBy: 'serve' }, { name: 'serve' }] },
  diskReader: (node) => (node.tier === 'store' ? new LogReader() : undefined),
  mutants: {
    'never-syncs': {
      summary: 'The store writes its log, but never syncs it.',
      breaks: ['persisted', 'all-or-nothing'],
      apply: (protocol) => withHost(protocol, (host) => skipSyncs(host, Infinity)),
    },
    'trusts-the-cache': {
      summary: 'After a restart, the store serves the messages that it has read, and does not sync them first.',
      breaks: ['persisted', 'all-or-nothing'],
      apply: (protocol) => withHost(protocol, (host) => skipSyncs(host, 1)),
    },
  },
});

/** A node's id is its place in the list, from 1: first the store, then the web servers, and then the clients. */
function layout({ clients, rooms, tiers, settings }: Topology): NodeSpec<Packet>[] {
  const { web = 0, store } = tiers;
  if (store !== 1) throw new InvalidTopologyError('it has exactly one store');
  const config: Config = {
    ...(settings as Pick<Config, 'pageSize' | 'pollUs'>),
    store: 1,
    webServers: Array.from({ length: web }, (_, index) => 2 + index),
    members: new Map(rooms.map(({ name, members }) => [name, members.map((number) => 1 + web + number)])),
  };
  const roomsOfClients = Array.from({ length: clients }, (): RoomId[] => []);
  for (const { name, members } of rooms) for (const number of members) roomsOfClients[number - 1]?.push(name);

  const nodes: NodeSpec<Packet>[] = [];
  nodes.push({
    name: 'store',
    role: 'replica',
    tier: 'store',
    boot: (host) => startStore(host, config),
    initialFiles: () => new Map([[logFile, new Uint8Array(0)]]),
  });
  for (let number = 1; number <= web; number++)
    nodes.push({ name: `web${number}`, role: 'server', tier: 'web', boot: (host) => startWeb(host, config) });
  for (const [index, ownRooms] of roomsOfClients.entries())
    nodes.push({ name: `c${index + 1}`, role: 'client', boot: (host) => startClient(host, config, ownRooms) });
  return nodes;
}

/** The same protocol, in which each process gets a wrapped host. */
function withHost(protocol: Protocol<Packet>, wrap: (host: Host<Packet>) => Host<Packet>): Protocol<Packet> {
  const wrapNode = (node: NodeSpec<Packet>): NodeSpec<Packet> => ({ ...node, boot: (host) => node.boot(wrap(host)) });
  return { ...protocol, layout: (topology) => protocol.layout(topology).map(wrapNode) };
}

/** The first `count` syncs of the process only report success. */
function skipSyncs(host: Host<Packet>, count: number): Host<Packet> {
  let syncs = 0;
  const sync: CallbackDisk['sync'] = (file, done) =>
    ++syncs > count ? host.disk.sync(file, done) : done(undefined, undefined);
  return { ...host, disk: withPromises({ ...host.disk, sync }) };
}
