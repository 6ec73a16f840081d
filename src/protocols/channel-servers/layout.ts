/** The nodes of each tier, and the code that they run. */
import { InvalidTopologyError, type NodeSpec, type RoomId, type Topology } from '../../contract/index.ts';
import { ChannelServer } from './channel-server.ts';
import { ChannelClient } from './client.ts';
import type { Config, TimerSettings } from './config.ts';
import { Database } from './database.ts';
import { ChannelGateway } from './gateway.ts';
import type { ChannelPacket } from './packets.ts';
import { RingManager } from './ring.ts';
import { WebServer } from './web-server.ts';

const correctClasses = { Database, WebServer, ChannelServer, Client: ChannelClient };

/** The classes that a mutant replaces. */
export type Replacements = Partial<typeof correctClasses>;

export function layout(topology: Topology, replacements: Replacements = {}): readonly NodeSpec<ChannelPacket>[] {
  const classes = { ...correctClasses, ...replacements };
  const config = configOf(topology);
  const instances = (prefix: string, ids: readonly number[], spec: Omit<NodeSpec<ChannelPacket>, 'name'>) =>
    ids.map((_, index) => ({ name: `${prefix}${index + 1}`, ...spec }));
  return [
    { name: 'db', role: 'replica', tier: 'database', boot: (host) => classes.Database.open(host) },
    { name: 'ring', role: 'server', tier: 'ring', boot: (host) => new RingManager(host, config) },
    ...instances('web', config.webServers, {
      role: 'server',
      tier: 'web',
      boot: (host) => new classes.WebServer(host, config),
    }),
    ...instances('cs', config.channelServers, {
      role: 'server',
      tier: 'channel',
      boot: (host) => new classes.ChannelServer(host, config),
    }),
    ...instances('gw', config.gateways, { role: 'gateway', boot: (host) => new ChannelGateway(host, config) }),
    ...roomsOfClients(topology).map(
      (rooms, index): NodeSpec<ChannelPacket> => ({
        name: `c${index + 1}`,
        role: 'client',
        boot: (host) => new classes.Client(host, config, rooms),
      }),
    ),
  ];
}

/** Numbers the servers in the order of the layout. */
function configOf({ tiers, gateways, settings }: Topology): Config {
  if (tiers.database !== 1 || tiers.ring !== 1)
    throw new InvalidTopologyError('it has exactly one database and one ring manager');
  let lastId = 0;
  const nextIds = (noun: string, count = 0) => {
    if (count < 1) throw new InvalidTopologyError(`it needs at least one ${noun}`);
    return Array.from({ length: count }, () => ++lastId);
  };
  return {
    database: ++lastId,
    ringManager: ++lastId,
    webServers: nextIds('web server', tiers.web),
    channelServers: nextIds('channel server', tiers.channel),
    gateways: nextIds('gateway', gateways),
    ...(settings as TimerSettings),
  };
}

function roomsOfClients({ clients, rooms }: Topology): readonly (readonly RoomId[])[] {
  const lists = Array.from({ length: clients }, (): RoomId[] => []);
  for (const { name, members } of rooms) for (const number of members) lists[number - 1]?.push(name);
  return lists;
}
