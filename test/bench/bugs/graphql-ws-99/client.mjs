// Subscribes once. graphql-ws reconnects, and repeats the subscription.
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { user } from 'tutti/user';
import WebSocket from 'ws';
import { withHeartbeat } from '../shared/heartbeat.mjs';
import '../shared/outbox.mjs';

const { createClient } = createRequire(import.meta.url)(process.env.VERSION);

const client = createClient({
  url: 'ws://server:3000',
  webSocketImpl: withHeartbeat(WebSocket),
  lazy: false,
  retryAttempts: Infinity,
  retryWait: () => sleep(500),
});

// Each repeated subscription sends the current value.
const variables = { seen: 0 };

function next({ data: { said } }) {
  if (said.position <= variables.seen) return;
  variables.seen = said.position;
  user.delivered(said.room, said.text);
}

client.subscribe(
  { query: 'subscription ($seen: Int!) { said(seen: $seen) { room text position } }', variables },
  { next, error: (error) => console.error(error.message), complete: () => console.error('the subscription has ended') },
);
