import { io } from 'socket.io-client';
import { user } from 'tutti/user';

let session;
let seen = 0;
const socket = io('http://server:3000', {
  transports: ['websocket'],
  timeout: 5000,
  retries: Infinity,
  ackTimeout: 10_000,
  auth: (send) => send({ session, seen }),
});

socket.on('connect', () => {
  if (socket.id !== session) session = undefined;
});
socket.on('welcome', (id) => {
  session = id;
});
socket.on('said', ({ room, text }, position) => {
  if (position <= seen) return;
  seen = position;
  user.delivered(room, text);
});
user.on('broadcast', ({ room, text }) => socket.emit('say', { room, text }, () => user.acknowledged(text)));
