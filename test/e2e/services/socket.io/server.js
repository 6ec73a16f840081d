import { createServer } from 'node:http';
import { Server } from 'socket.io';

const server = createServer();
const io = new Server(server);

io.on('connection', (socket) => {
  socket.on('chat message', (message, done) => {
    io.emit('chat message', message);
    done();
  });
});

server.listen(3000);
