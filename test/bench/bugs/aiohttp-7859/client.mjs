// Shows the messages of a WebSocket. A new connection continues after the last one.
import { user } from 'tutti/user';
import WebSocket from 'ws';
import { withHeartbeat } from '../shared/heartbeat.mjs';
import '../shared/outbox.mjs';

const Socket = withHeartbeat(WebSocket);
let received = 0;

function follow() {
  const socket = new Socket(`ws://server:3000/?after=${received}`);
  socket.on('close', () => setTimeout(follow, 500));
  socket.on('message', (text) => {
    received++;
    user.delivered('general', String(text));
  });
}

follow();
