// Sends with POST /ROOM, and reads server-sent events from GET /ROOM. Adapt the two requests to your service.
// A server that only relays guarantees `{ to: connected, order: per-sender, persisted: false }`. For more, it must
// store each message before it answers, give each event an id, and resume after the id in Last-Event-ID.
import { request } from 'node:http';
import { defineClient } from 'tutti/user';

const { SERVER = 'http://server:3000' } = process.env;

// Node's default agent turns on TCP keep-alive, which detects a dead server.
async function call(room, options, body) {
  const response = await new Promise((resolve, reject) => {
    request(`${SERVER}/${room}`, options, resolve).on('error', reject).end(body);
  });
  if (response.statusCode >= 300) throw new Error(`status ${response.statusCode}`);
  return response;
}

defineClient({
  async send(_connection, { room, text, signal }) {
    (await call(room, { method: 'POST', signal }, text)).resume();
  },
  async *receive(_connection, { room, after = 0, signal, subscribed }) {
    const stream = await call(room, { headers: { accept: 'text/event-stream', 'last-event-id': after }, signal });
    subscribed();
    let unread = '';
    for await (const chunk of stream.setEncoding('utf8')) {
      const events = (unread + chunk.replaceAll('\r', '')).split('\n\n');
      unread = events.pop();
      for (const event of events) {
        const { data, id } = Object.fromEntries(event.split('\n').map((line) => line.split(/: ?(.*)/s)));
        if (data) yield { text: data, cursor: id };
      }
    }
  },
});
