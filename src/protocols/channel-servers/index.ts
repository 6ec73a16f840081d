/**
 * A chat in the shape of Slack's, after the article "Real-time Messaging" (Slack Engineering, 2023):
 *
 *     client ──post──▶ web server ──▶ channel server ──▶ gateway ──▶ client
 *                          ▼ insert        │ poll
 *                       database ◀─────────┘          ring manager: decides which channel servers own rooms
 *
 * The article gives the tiers and the path of a message. Positions, retries, cursors and polling are ours, so a finding
 * says nothing about the real service. `scenarios/manual/slack.md` has the details.
 */
import type { Protocol } from '../../contract/index.ts';
import { settings } from './config.ts';
import { layout } from './layout.ts';
import { mutants } from './mutants.ts';
import { type ChannelPacket, codec } from './packets.ts';

export const channelServers: Protocol<ChannelPacket> = {
  name: 'channel-servers',
  summary: "A chat in the shape of Slack's: web servers, a database, channel servers on a hash ring, and gateways.",
  tiers: { database: { count: 1 }, ring: { count: 1 }, web: { count: 2 }, channel: { count: 3 } },
  topologyOptions: ['gateways'],
  hasFixedMembers: true,
  settings,
  codec,
  commands: {},
  heartbeats: ['ping', 'pong', 'subscribe', 'poll', 'alive', 'ring'],
  heartbeatsNeedTimers: true,
  observes: ['connected', 'disconnected', 'readStarted', 'readReturned'],
  layout,
  mutants,
};
