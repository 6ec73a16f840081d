// A chat: POST sends a message, and a tRPC subscription streams the messages after a position.
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { initTRPC } from '@trpc/server';
import { applyWSSHandler } from '@trpc/server/adapters/ws';
import { observable } from '@trpc/server/observable';
import { WebSocketServer } from 'ws';
import { append, messages } from '../shared/log.mjs';

const flushes = new Set();

function messagesAfter(seen) {
  return observable((subscriber) => {
    let sent = seen;
    const flush = () => {
      while (sent < messages.length) subscriber.next({ ...messages[sent++], position: sent });
    };
    flush();
    flushes.add(flush);
    return () => flushes.delete(flush);
  });
}

const server = createServer(async (request, response) => {
  const body = await buffer(request).catch(() => undefined);
  if (body === undefined) return;
  append(JSON.parse(body));
  for (const flush of flushes) flush();
  response.end();
});

const trpc = initTRPC.create();
const said = trpc.procedure.input((cursor) => cursor).subscription(({ input }) => messagesAfter(input.seen));
const wss = new WebSocketServer({ server });
applyWSSHandler({ wss, router: trpc.router({ said }) });
setInterval(() => {
  for (const socket of wss.clients) socket.ping();
}, 5000);
server.listen(3000);
