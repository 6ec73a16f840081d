import { createRequire } from 'node:module';
import { user } from 'tutti/user';

const { io } = createRequire(import.meta.url)(process.env.VERSION);

// The heartbeat ends a connection long before `ackTimeout`. So each retry goes to another connection.
const socket = io('http://server:3000', {
  transports: ['websocket'],
  timeout: 5000,
  retries: Infinity,
  ackTimeout: 3_600_000,
});
let seen = 0;

socket.on('connect', () => socket.emit('join', { connection: socket.id, seen }));
socket.on('said', ({ room, text }) => {
  seen++;
  user.delivered(room, text);
});
user.on('broadcast', ({ room, text }) => socket.emit('say', { room, text }, () => user.acknowledged(text)));
