// A chat over WebSockets, with compressed messages.
import { WebSocketServer } from 'ws';

const server = new WebSocketServer({ port: 3000, perMessageDeflate: { threshold: 0 } });

server.on('connection', (socket) => {
  socket.on('message', (data) => {
    for (const client of server.clients) client.send(String(data));
  });
});
