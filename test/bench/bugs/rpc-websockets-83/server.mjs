// A chat over JSON-RPC. `subscribe` returns the history, and an id that the subscription's notifications carry.
import { WebSocketServer } from 'ws';
import { entriesAfter } from '../shared/entries.mjs';
import { append, messages } from '../shared/log.mjs';

const subscriptions = new Map();
let lastId = 0;

const send = (socket, packet) => socket.send(JSON.stringify({ jsonrpc: '2.0', ...packet }));

const methods = {
  say({ room, text }) {
    if (!append({ room, text })) return true;
    const entry = { text, position: messages.length };
    for (const [id, subscription] of subscriptions) {
      if (subscription.room === room) send(subscription.socket, { method: 'said', params: { id, entry } });
    }
    return true;
  },
  subscribe({ room, after }, socket) {
    const id = ++lastId;
    subscriptions.set(id, { room, socket });
    socket.on('close', () => subscriptions.delete(id));
    return { id, history: entriesAfter(room, after) };
  },
};

const server = new WebSocketServer({ port: 3000 }).on('connection', (socket) => {
  socket.on('error', console.log).on('message', (data) => {
    const { id, method, params } = JSON.parse(data);
    send(socket, { id, result: methods[method](params, socket) });
  });
});
setInterval(() => {
  for (const socket of server.clients) send(socket, { method: 'heartbeat', params: {} });
}, 5000);
