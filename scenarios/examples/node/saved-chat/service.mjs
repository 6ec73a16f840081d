// A chat that keeps its messages in a JSON file. POST / says something, GET / returns everything that was said.
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

export const file = 'messages.json';

/** `save` is called with the new text of the file, before the answer. */
export function serveChat(save) {
  const messages = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : [];
  const server = createServer(async (request, response) => {
    const message = await text(request);
    // Who got no answer says the same again.
    if (request.method === 'POST' && !messages.includes(message)) {
      messages.push(message);
      save(JSON.stringify(messages));
    }
    response.end(JSON.stringify(messages));
  });
  server.listen(3000);
}
