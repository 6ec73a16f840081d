/**
 * A social feed, for contrast: gateways gossip posts, and clients show them as they arrive. There is no order, retry or
 * history. That is enough for a feed and wrong for a chat room: tutti's guarantees hold only if no packet is lost and
 * posts are far apart.
 */
import { InvalidTopologyError, type NodeSpec, type Protocol } from '../../contract/index.ts';
import { client } from './client.ts';
import { gateway } from './gateway.ts';
import { codec, type FeedPacket } from './packets.ts';

export const newsfeed: Protocol<FeedPacket> = {
  name: 'newsfeed',
  summary: 'Gossip, as in a social feed: messages have no order, and some get lost.',
  topologyOptions: ['gateways'],
  // A post has no position: each reader has its own order.
  positions: 'sparse',
  codec,
  commands: {},

  layout({ gateways, clients, rooms }) {
    if (gateways < 1) throw new InvalidTopologyError('a newsfeed needs at least one gateway');
    const gatewayIds = Array.from({ length: gateways }, (_, index) => index + 1);
    const clientIds = Array.from({ length: clients }, (_, index) => gateways + index + 1);
    const gatewayOf = (number: number) => ((number - 1) % gateways) + 1;
    const nodes: NodeSpec<FeedPacket>[] = gatewayIds.map((id) => {
      const followers = rooms.map(({ name, members }) => {
        const own = members.filter((number) => gatewayOf(number) === id);
        return [name, own.map((number) => clientIds[number - 1] as number)] as const;
      });
      return { name: `gw${id}`, role: 'gateway', boot: gateway(gatewayIds, new Map(followers)) };
    });
    const follows = clientIds.map((): string[] => []);
    for (const { name, members } of rooms) {
      for (const number of members) follows[number - 1]?.push(name);
    }
    for (const [index, rooms] of follows.entries()) {
      nodes.push({ name: `c${index + 1}`, role: 'client', boot: client(gatewayOf(index + 1), rooms) });
    }
    return nodes;
  },
};
