// Emits `join` and `say` with acknowledgements, and listens for `said`. Adapt the events to your service.
// Socket.IO delivers at most once, which is `{ to: connected, order: per-sender, persisted: false }`. For more, the
// server must store each message before it acknowledges, and resume after the client's cursor.
import { io } from 'socket.io-client';
import { defineClient, RateLimited } from 'tutti/user';

const { SERVER = 'http://server:3000' } = process.env;

const errorOf = (status, headers) => (status === 429 ? new RateLimited(headers) : new Error(`status ${status}`));

/** An answer such as `{ error: 'slow down', status: 429, retryAfter: 3 }` is a rate limit. */
async function ask(socket, event, request) {
  const answer = await socket.emitWithAck(event, request);
  if (answer?.status === 429) throw new RateLimited({ 'retry-after': answer.retryAfter });
  if (answer?.error) throw new Error(answer.error);
}

defineClient({
  async connect({ name, lost }) {
    // Each connection is new. To test Socket.IO's own retries and connection state recovery, set `reconnect: false`.
    const socket = io(SERVER, { auth: { name }, transports: ['websocket'], reconnection: false, forceNew: true });
    await new Promise((resolve, reject) => {
      socket.on('connect', resolve).on('connect_error', reject);
      // Only the WebSocket has the status and the headers of a refused handshake.
      socket.io.engine.transport.ws?.on('unexpected-response', (request, { statusCode, headers }) => {
        reject(errorOf(statusCode, headers));
        request.destroy();
      });
    });
    return socket.on('disconnect', lost);
  },
  send: (socket, { room, id, text }) => ask(socket, 'say', { room, id, text }),
  async receive(socket, { room, after, subscribed, deliver, closed }) {
    // Socket.IO does not catch the errors of a listener.
    const show = ({ room: itsRoom, text, cursor }) => itsRoom === room && deliver({ text, cursor }).catch(console.log);
    try {
      await ask(socket.on('said', show), 'join', { room, after });
    } catch (error) {
      // After a rate limit, `receive` is called again with the same socket.
      socket.off('said', show);
      throw error;
    }
    subscribed();
    await closed;
  },
});
