// Appends each message to a shared list. ShareDB queues operations while it is offline, and retransmits them.
import { user } from 'tutti/user';
import WebSocket from 'ws';
import { withHeartbeat } from '../shared/heartbeat.mjs';

const { Connection } = (await import(`${process.env.VERSION}/lib/client/index.js`)).default;
const Socket = withHeartbeat(WebSocket);

function open() {
  return new Socket('ws://server:3000').on('close', () => setTimeout(() => connection.bindToSocket(open()), 500));
}

const connection = new Connection(open());
const room = connection.get('rooms', 'general');
await new Promise((resolve) => room.subscribe(resolve));

for (const text of room.data) user.delivered('general', text);
room.on('op', (insertions, isOwn) => {
  if (isOwn) return;
  for (const { li: text } of insertions) user.delivered('general', text);
});
user.on('broadcast', ({ text }) => {
  room.submitOp({ p: [room.data.length], li: text }, (error) => {
    if (error) throw error;
    user.acknowledged(text);
    user.delivered('general', text);
  });
});
