// The mistake: the client reuses an idle connection until the server closes it, and never retransmits.
import { connect } from 'node:net';
import { user } from 'tutti/user';
import { receive, send } from '../shared/lines.mjs';

const unconfirmed = new Set();
let socket;

function open() {
  socket = connect(3000, 'server');
  socket.on('close', () => {
    for (const text of unconfirmed) user.unknown(text);
    unconfirmed.clear();
  });
  receive(socket, (text) => unconfirmed.delete(text) && user.accepted(text));
}

receive(connect(3001, 'server'), (text) => user.delivered('general', text));

user.on('broadcast', ({ text }) => {
  if (!socket?.writable) open();
  unconfirmed.add(text);
  send(socket, text);
});
