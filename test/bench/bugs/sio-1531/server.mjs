// Pub/sub over Socket.IO, without a history.
import { Server } from 'socket.io';

const io = new Server(3000, { pingInterval: 5000, pingTimeout: 5000 });
io.on('connection', (socket) => socket.on('say', (message) => io.emit('said', message)));
