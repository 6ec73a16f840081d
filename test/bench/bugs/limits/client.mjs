// Resumes from its cursors, retransmits unacknowledged messages in order, and gives up a silent connection.
import { randomUUID } from 'node:crypto';
import { connect } from 'node:net';
import { user } from 'tutti/user';
import { receive, send } from '../shared/lines.mjs';

const name = randomUUID();
const rooms = new Set(JSON.parse(process.env.TUTTI_CLIENT).rooms);
const cursors = new Map();
/** By key. */
const unacknowledged = new Map();
let socket;

const cursorOf = (room) => cursors.get(room) ?? 0;

function open() {
  let isAlive = true;
  const heartbeat = setInterval(() => {
    if (isAlive) send(socket, {});
    else socket.destroy();
    isAlive = false;
  }, 15_000);
  socket = connect(3000, 'server');
  socket.on('data', () => {
    isAlive = true;
  });
  socket.on('close', () => {
    clearInterval(heartbeat);
    setTimeout(open, 1000);
  });
  receive(socket, handle);
  send(socket, { hello: name, cursors: [...rooms].map((room) => [room, cursorOf(room)]) });
  for (const message of unacknowledged.values()) send(socket, message);
}

function handle({ confirmed, room, text, position }) {
  if (unacknowledged.has(confirmed)) user.acknowledged(unacknowledged.get(confirmed).text);
  unacknowledged.delete(confirmed);
  if (!rooms.has(room) || position <= cursorOf(room)) return;
  cursors.set(room, position);
  user.delivered(room, text);
}

open();

user.on('broadcast', ({ room, text }) => {
  const message = { key: randomUUID(), room, text };
  unacknowledged.set(message.key, message);
  send(socket, message);
});
user.on('leave', ({ room }) => {
  rooms.delete(room);
  send(socket, { leave: room });
});
user.on('join', ({ room }) => {
  rooms.add(room);
  send(socket, { join: room, cursor: cursorOf(room) });
});
