// A gateway in front of the chat server. It acknowledges each message at once, and forwards the messages once a second.
import { createServer, get } from 'node:http';
import { text } from 'node:stream/consumers';

const store = 'http://store:3000';
const batch = [];
let flushed = Promise.resolve();

const server = createServer(async (request, response) => {
  if (request.method === 'GET') {
    get(store, { headers: request.headers }, (events) => events.pipe(response));
    return;
  }
  batch.push(await text(request));
  response.end('done');
});
server.listen(3000);

function flush() {
  flushed = flushed.then(async () => {
    while (batch.length > 0) await fetch(store, { method: 'POST', body: batch.shift() });
  });
  return flushed;
}
setInterval(flush, 1000);

// Without this handler, SIGTERM ends the process at once.
if (process.env.DRAIN === 'yes') {
  process.on('SIGTERM', async () => {
    server.close();
    await flush();
    process.exit(0);
  });
}
