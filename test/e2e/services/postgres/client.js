import { io } from 'socket.io-client';
import { user } from 'tutti/user';

const socket = io(`http://${process.env.SERVER}:3000`, { transports: ['websocket'] });

user.on('broadcast', (message) => socket.emit('chat message', message, () => user.accepted(message.text)));
socket.on('chat message', ({ room, text, id }) => user.delivered(room, text, id));
