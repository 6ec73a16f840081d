// Subscribes once. tRPC reconnects, and repeats the subscription.
import { createRequire } from 'node:module';
import { user } from 'tutti/user';
import WebSocket from 'ws';
import { withHeartbeat } from '../shared/heartbeat.mjs';
import '../shared/outbox.mjs';

const { createTRPCProxyClient, createWSClient, wsLink } = createRequire(import.meta.url)(process.env.VERSION);

// tRPC also reads the constants of the global class.
globalThis.WebSocket = withHeartbeat(WebSocket);
const client = createWSClient({ url: 'ws://server:3000', retryDelayMs: () => 500 });

// Each repeated subscription sends the current value.
const cursor = { seen: 0 };
createTRPCProxyClient({ links: [wsLink({ client })] }).said.subscribe(cursor, {
  onData({ room, text, position }) {
    if (position <= cursor.seen) return;
    cursor.seen = position;
    user.delivered(room, text);
  },
  onError: (error) => console.error(error.message),
});
