import { user } from 'tutti/user';
import WebSocket from 'ws';

const socket = new WebSocket(`ws://${process.env.SERVER}:3000`);

user.on('broadcast', (message) => socket.send(JSON.stringify(message)));
socket.on('message', (data) => {
  const { room, text } = JSON.parse(String(data));
  user.delivered(room, text);
});
