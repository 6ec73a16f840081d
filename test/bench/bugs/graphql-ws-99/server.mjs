// A chat: POST sends a message, and a GraphQL subscription streams the messages after a position.
import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { buffer } from 'node:stream/consumers';
import { buildSchema, execute, subscribe } from 'graphql';
import WebSocket from 'ws';
import { append, messages } from '../shared/log.mjs';

const { useServer } = createRequire(import.meta.url)('fixed/lib/use/ws');

const schema = buildSchema(`
  type Message { room: String!, text: String!, position: Int! }
  type Query { unused: Int }
  type Subscription { said(seen: Int!): Message! }
`);
const log = new EventEmitter().setMaxListeners(0);

async function* said({ seen }) {
  for (let index = seen; ; index++) {
    while (index >= messages.length) await once(log, 'appended');
    yield { said: { ...messages[index], position: index + 1 } };
  }
}

const server = createServer(async (request, response) => {
  const body = await buffer(request).catch(() => undefined);
  if (body === undefined) return;
  if (append(JSON.parse(body))) log.emit('appended');
  response.end();
});

const pingMs = 5000;
const options = { schema, execute, subscribe, roots: { subscription: { said } }, connectionInitWaitTimeout: Infinity };
useServer(options, new WebSocket.Server({ server }), pingMs);
server.listen(3000);
