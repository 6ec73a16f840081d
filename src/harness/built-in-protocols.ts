import type { Protocol } from '../contract/index.ts';
import { chatServer } from '../protocols/chat-server/index.ts';
import { newsfeed } from '../protocols/newsfeed/index.ts';
import { rooms } from '../protocols/rooms/index.ts';
import { viewstampedReplication } from '../protocols/textbook/viewstamped-replication.ts';

/** The protocols that come with tutti, by name. */
export const registry: ReadonlyMap<string, Protocol> = new Map(
  [newsfeed, chatServer, rooms, viewstampedReplication].map((protocol: Protocol) => [protocol.name, protocol]),
);
