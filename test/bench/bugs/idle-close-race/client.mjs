// The mistake: the client reuses an idle connection until the server closes it, and never retransmits.
import { connect } from 'node:net';
import { user } from 'tutti/user';
import { receive, send } from '../shared/lines.mjs';

const unacknowledged = new Set();
let socket;

function open() {
  socket = connect(3000, 'server');
  socket.on('close', () => {
    for (const text of unacknowledged) user.unknown(text);
    unacknowledged.clear();
  });
  receive(socket, (text) => unacknowledged.delete(text) && user.acknowledged(text));
}

receive(connect(3001, 'server'), (text) => user.delivered('general', text));

user.on('broadcast', ({ text }) => {
  if (!socket?.writable) open();
  unacknowledged.add(text);
  send(socket, text);
});
