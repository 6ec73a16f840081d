// ShareDB with its in-memory database. The room is one document: a list of texts.
import JsonStream from '@teamwork/websocket-json-stream';
import ShareDB from 'fixed';
import { WebSocketServer } from 'ws';

const backend = new ShareDB({ disableDocAction: true, disableSpaceDelimitedActions: true });
const room = backend.connect().get('rooms', 'general');
await new Promise((resolve) => room.create([], resolve));

const server = new WebSocketServer({ port: 3000 }).on('connection', (socket) => {
  socket.on('error', console.log);
  backend.listen(new JsonStream(socket).on('error', console.log));
});
setInterval(() => {
  for (const socket of server.clients) socket.ping();
}, 5000);
