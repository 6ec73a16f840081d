// Closes a sender's connection after five idle seconds, as HTTP servers and load balancers do.
import { createServer } from 'node:net';
import { receive, send } from '../shared/lines.mjs';

const readers = new Set();

createServer((socket) => readers.add(socket.on('error', () => {}))).listen(3001);
createServer((socket) => {
  socket.setTimeout(5000, () => socket.destroy());
  receive(socket, (text) => {
    for (const each of [socket, ...readers]) send(each, text);
  });
}).listen(3000);
