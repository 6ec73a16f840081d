import type { Protocol } from '../../contract/index.ts';
import { channelServers } from '../../protocols/channel-servers/index.ts';
import { chatServer } from '../../protocols/chat-server/index.ts';
import { newsfeed } from '../../protocols/newsfeed/index.ts';
import { raftChat } from '../../protocols/raft-chat/index.ts';
import bestEffort from '../../protocols/textbook/best-effort.ts';
import causal from '../../protocols/textbook/causal.ts';
import chainReplication from '../../protocols/textbook/chain-replication.ts';
import eagerReliable from '../../protocols/textbook/eager-reliable.ts';
import fixedSequencer from '../../protocols/textbook/fixed-sequencer.ts';
import skeen from '../../protocols/textbook/skeen.ts';
import uniformReliable from '../../protocols/textbook/uniform-reliable.ts';
import { viewstampedReplication } from '../../protocols/textbook/viewstamped-replication.ts';
import zab from '../../protocols/textbook/zab.ts';

const textbook = [
  bestEffort,
  eagerReliable,
  uniformReliable,
  causal,
  fixedSequencer,
  skeen,
  chainReplication,
  viewstampedReplication,
  zab,
];

/** The protocols that come with tutti, by name. */
export const registry: ReadonlyMap<string, Protocol> = new Map(
  [newsfeed, ...textbook, chatServer, channelServers, raftChat].map((protocol: Protocol) => [protocol.name, protocol]),
);
