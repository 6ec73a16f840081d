// A chat over HTTP: POST sends a message, and GET streams all messages as server-sent events.
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';

/**
 * `log` has `messages` and `append`, like `log.mjs`. Its `append` may be asynchronous. Call the returned function if
 * `messages` grows at another time.
 */
export function serve(log) {
  const streams = new Set();
  let turn = Promise.resolve();

  function flush(stream) {
    while (stream.sent < log.messages.length) {
      const message = log.messages[stream.sent++];
      stream.response.write(`data: ${JSON.stringify(message)}\nid: ${stream.sent}\n\n`);
    }
  }

  function follow(request, response) {
    const stream = { response, sent: Number(request.headers['last-event-id'] ?? 0) };
    response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
    response.on('close', () => streams.delete(stream));
    streams.add(stream);
    flush(stream);
  }

  async function say(request, response) {
    const body = await buffer(request).catch(() => undefined);
    if (body === undefined) return;
    turn = turn.then(async () => {
      await log.append(JSON.parse(body));
      streams.forEach(flush);
      response.end();
    });
  }

  createServer((request, response) => (request.method === 'GET' ? follow : say)(request, response)).listen(3000);
  setInterval(() => {
    for (const { response } of streams) response.write('event: heartbeat\ndata: .\n\n');
  }, 5000);
  return () => streams.forEach(flush);
}
