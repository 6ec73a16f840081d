// Emits `join` and `say` with acknowledgements, and listens for `said`. Adapt the events to your service.
// Socket.IO delivers at most once, which is `{ to: connected, order: per-sender, persisted: false }`. For more, the
// server must store each message before it acknowledges, and resume after the client's cursor.
import { io } from 'socket.io-client';
import { defineClient } from 'tutti/user';

const { SERVER = 'http://server:3000' } = process.env;

defineClient({
  async connect({ name, lost }) {
    // Each connection is new. To test Socket.IO's own retries and connection state recovery, set `reconnect: false`.
    const socket = io(SERVER, { auth: { name }, transports: ['websocket'], reconnection: false, forceNew: true });
    await new Promise((resolve, reject) => socket.on('connect', resolve).on('connect_error', reject));
    return socket.on('disconnect', lost);
  },
  async send(socket, { room, id, text }) {
    const answer = await socket.emitWithAck('say', { room, id, text });
    if (answer?.error) throw new Error(answer.error);
  },
  async receive(socket, { room, after, subscribed, deliver, closed }) {
    socket.on('said', (message) => message.room === room && deliver({ text: message.text, cursor: message.cursor }));
    await socket.emitWithAck('join', { room, after });
    subscribed();
    await closed;
  },
});
