// A chat with one Durable Object for each room. POST stores a message, and a WebSocket delivers all after a position.
import { DurableObject } from 'cloudflare:workers';

export class Room extends DurableObject {
  constructor(ctx, env) {
    super(ctx, env);
    this.sql = ctx.storage.sql;
    this.sql.exec('CREATE TABLE IF NOT EXISTS messages (position INTEGER PRIMARY KEY, id TEXT UNIQUE, text TEXT)');
  }

  async fetch(request) {
    if (request.method === 'POST') return this.#post(await request.json());
    return this.#subscribe(Number(new URL(request.url).searchParams.get('after')));
  }

  webSocketClose(socket) {
    socket.close();
  }

  // The runtime's output gate holds back the frames and the response until the row is durable.
  #post({ id, text }) {
    const inserted = this.sql.exec('INSERT OR IGNORE INTO messages (id, text) VALUES (?, ?) RETURNING *', id, text);
    const sockets = this.ctx.getWebSockets().filter(({ readyState }) => readyState === WebSocket.OPEN);
    for (const row of inserted.toArray()) for (const socket of sockets) socket.send(JSON.stringify(row));
    return new Response(null, { status: 204 });
  }

  #subscribe(after) {
    const [client, server] = Object.values(new WebSocketPair());
    this.ctx.acceptWebSocket(server);
    for (const row of this.sql.exec('SELECT * FROM messages WHERE position > ? ORDER BY position', after))
      server.send(JSON.stringify(row));
    return new Response(null, { status: 101, webSocket: client });
  }
}

export default {
  fetch: (request, { ROOMS }) => ROOMS.getByName(new URL(request.url).pathname).fetch(request),
};
