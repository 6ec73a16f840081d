// A user behind a proxy without WebSocket. Socket.IO promises at most once: only a fault may lose a message.
import { createRequire } from 'node:module';
import { user } from 'tutti/user';

const { io } = createRequire(import.meta.url)(process.env.VERSION);

const socket = io('http://server:3000', { transports: ['polling'], timeout: 5000 });
socket.on('said', ({ room, text }) => user.delivered(room, text));
user.on('broadcast', ({ room, text }) => socket.emit('say', { room, text }));
