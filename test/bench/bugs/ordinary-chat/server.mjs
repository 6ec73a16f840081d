/** One instance of the chat. A user has one WebSocket for all rooms. Any error closes it, and the SDK reconnects. */
import { WebSocket, WebSocketServer } from 'ws';
import { feedOf } from './feeds.mjs';
import { append } from './store.mjs';
import { variant } from './variant.mjs';

new WebSocketServer({ port: 3000 }).on('connection', (socket, request) => {
  request.socket.setKeepAlive(true, 10_000);
  const reply = (frame) => socket.send(JSON.stringify(frame));
  let lastSend = Promise.resolve();

  function fail(error) {
    console.log(error);
    socket.terminate();
  }

  async function subscribe({ room, after }) {
    const subscriber = {
      cursor: after,
      push({ seq, body }) {
        subscriber.cursor = seq;
        reply({ type: 'message', room, seq, text: JSON.parse(body) });
      },
    };
    const feed = feedOf(room);
    socket.once('close', () => feed.leave(subscriber));
    await feed.join(subscriber);
    reply({ type: 'subscribed', room });
  }

  async function send(frame) {
    if (socket.readyState !== WebSocket.OPEN) return;
    const seq = await append(frame);
    reply({ type: 'ack', room: frame.room, id: frame.id, seq });
  }

  socket.on('error', fail).on('message', (data) => {
    const frame = JSON.parse(data);
    if (frame.type === 'subscribe') subscribe(frame).catch(fail);
    else if (variant === 'chat-3') send(frame).catch(fail);
    else lastSend = lastSend.then(() => send(frame)).catch(fail);
  });
});
