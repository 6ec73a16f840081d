// On each connection, the client says how many messages it has seen, and retransmits its unacknowledged ones.
import { connect } from 'node:net';
import { user } from 'tutti/user';
import { receive, send } from './lines.mjs';

const variant = process.env.VARIANT;

/** By text. */
const unacknowledged = new Map();
let socket;
let seen = 0;
let silentSeconds = 0;

function open() {
  silentSeconds = 0;
  socket = connect(3000, 'server');
  socket.on('error', () => {});
  socket.on('close', () => setTimeout(open, 200));
  if (variant === 'ok-keepalive') socket.setKeepAlive(true, 1000);
  receive(socket, handle);
  send(socket, { seen });
  for (const message of unacknowledged.values()) send(socket, { say: message });
}

function handle({ said, confirmed }) {
  silentSeconds = 0;
  if (said) {
    seen++;
    user.delivered(said.room, said.text);
  }
  if (unacknowledged.delete(confirmed)) user.acknowledged(confirmed);
}

function heartbeat() {
  if (++silentSeconds > 4) socket.destroy();
  else send(socket, { ping: true });
}

open();
if (variant !== 'no-heartbeat' && variant !== 'ok-keepalive') setInterval(heartbeat, 1000);

user.on('broadcast', ({ room, text }) => {
  unacknowledged.set(text, { room, text });
  send(socket, { say: { room, text } });
});
