// A chat with a log. `/say` sends a message, and STOMP over a WebSocket pushes the messages of a room.
import { WebSocketServer } from 'ws';
import { entriesAfter } from '../shared/entries.mjs';
import { serve } from '../shared/json-http.mjs';
import { append } from '../shared/log.mjs';

const subscriptions = new Set();

function send(socket, command, headers, body = '') {
  const fields = Object.entries({ ...headers, 'content-length': Buffer.byteLength(body) });
  socket.send([command, ...fields.map((field) => field.join(':')), '', `${body}\0`].join('\n'));
}

function flush(subscription) {
  const { socket, id, room } = subscription;
  for (const { position, text } of entriesAfter(room, subscription.after)) {
    send(socket, 'MESSAGE', { subscription: id, destination: room, 'message-id': position }, JSON.stringify(text));
    subscription.after = position;
  }
}

const commands = {
  CONNECT: (socket) => send(socket, 'CONNECTED', { version: '1.2', 'heart-beat': '5000,0' }),
  SUBSCRIBE(socket, { id, destination, after, receipt }) {
    const subscription = { socket, id, room: destination, after: Number(after) };
    subscriptions.add(subscription);
    socket.on('close', () => subscriptions.delete(subscription));
    send(socket, 'RECEIPT', { 'receipt-id': receipt });
    flush(subscription);
  },
  DISCONNECT: (socket) => socket.close(),
};

const server = serve({
  say({ room, text }) {
    if (append({ room, text })) subscriptions.forEach(flush);
  },
});
const { clients } = new WebSocketServer({ server }).on('connection', (socket) => {
  socket.on('error', console.log).on('message', (frame) => {
    const [command, ...headers] = String(frame).split('\n\n')[0].split('\n');
    commands[command]?.(socket, Object.fromEntries(headers.map((header) => header.split(':'))));
  });
});
setInterval(() => {
  for (const socket of clients) socket.send('\n');
}, 5000);
