// POST adds a message, and every request returns all messages.
import { appendFileSync, readFileSync } from 'node:fs';

const messages = new Set(readFileSync('messages', { encoding: 'utf8', flag: 'a+' }).split('\n').slice(0, -1));
Bun.serve({
  port: 3000,
  async fetch(request) {
    if (request.method === 'POST') {
      const text = await request.text();
      appendFileSync('messages', `${text}\n`);
      messages.add(text);
    }
    return Response.json([...messages]);
  },
});
