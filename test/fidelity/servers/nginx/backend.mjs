// The service behind a proxy. POST adds a message, and every request returns all messages.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const messages = new Set();
createServer(async (request, response) => {
  if (request.method === 'POST') messages.add(await text(request));
  response.end(JSON.stringify([...messages]));
}).listen(3000);
