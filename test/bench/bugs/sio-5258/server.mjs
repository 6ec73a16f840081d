// A chat over Socket.IO. On each connection, the client joins once and gets the messages that it has missed.
import { Server } from 'socket.io';
import { append, messages } from '../shared/log.mjs';

const io = new Server(3000, { pingInterval: 5000, pingTimeout: 5000 });

io.on('connection', (socket) => {
  socket.on('join', ({ connection, seen }, done) => {
    // The client also retries the unacknowledged joins of earlier connections.
    if (connection === socket.id) {
      for (const message of messages.slice(seen)) socket.emit('said', message);
      socket.join('chat');
    }
    done();
  });
  socket.on('say', (message, done) => {
    if (append(message)) io.to('chat').emit('said', message);
    done();
  });
});
