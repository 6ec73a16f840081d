// A chat with one room, which store.mjs keeps. POST / says something, GET / is the stream of server-sent events.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { append, messagesAfter } from './store.mjs';

async function serve(request, response) {
  if (request.method === 'POST') return append(await text(request));
  response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
  for await (const message of messagesAfter(request.headers['last-event-id'] ?? 0)) {
    if (response.destroyed) return;
    response.write(`id: ${message.id}\ndata: ${message.text}\n\n`);
  }
}

createServer((request, response) => {
  serve(request, response).then(
    () => response.end(),
    () => response.destroy(),
  );
}).listen(3000);
