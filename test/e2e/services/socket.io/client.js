import { io } from 'socket.io-client';
import { user } from 'tutti/user';

const socket = io('http://server:3000', { transports: [process.env.TRANSPORT] });

user.on('broadcast', (message) => socket.emit('chat message', message, () => user.accepted(message.text)));
socket.on('chat message', ({ room, text }) => user.delivered(room, text));
