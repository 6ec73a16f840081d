// A WebSocket gateway over Redis. Each room is a stream in Redis. Every gateway follows these streams, and keeps a copy
// from which it serves its users. The cursor of a user is the number of messages that the user has.
import { Redis } from 'ioredis';
import { WebSocketServer } from 'ws';

const options = { host: 'redis', maxRetriesPerRequest: null, autoResendUnfulfilledCommands: true };
const redis = new Redis(options).on('error', () => {});
const rooms = new Map();

// A retry has the same id, so it appends nothing.
const append = `
  if redis.call('SADD', KEYS[2], ARGV[1]) == 1 then redis.call('XADD', KEYS[1], '*', 'text', ARGV[2]) end`;

function roomOf(name) {
  if (!rooms.has(name)) {
    rooms.set(name, { frames: [], cursors: new Map() });
    follow(name, rooms.get(name));
  }
  return rooms.get(name);
}

async function follow(name, room) {
  const reader = new Redis(options).on('error', () => {});
  for (let lastId = '0'; ; ) {
    const reply = await reader.xread('BLOCK', 0, 'STREAMS', name, lastId);
    for (const [id, [, text]] of reply[0][1]) {
      lastId = id;
      room.frames.push(JSON.stringify({ type: 'said', room: name, text, cursor: room.frames.length + 1 }));
    }
    for (const socket of room.cursors.keys()) catchUp(socket, room);
  }
}

function catchUp(socket, { frames, cursors }) {
  for (const frame of frames.slice(cursors.get(socket))) socket.send(frame);
  cursors.set(socket, Math.max(cursors.get(socket), frames.length));
}

new WebSocketServer({ port: 3000 }).on('connection', (socket) => {
  socket.on('error', () => {});
  socket.on('close', () => {
    for (const { cursors } of rooms.values()) cursors.delete(socket);
  });
  socket.on('message', async (data) => {
    const { type, room, id, text, after = 0 } = JSON.parse(data);
    if (type === 'say') {
      await redis.eval(append, 2, room, `${room}:ids`, id, text);
      socket.send(JSON.stringify({ type: 'confirmed', id }));
    } else {
      socket.send(JSON.stringify({ type: 'joined', room }));
      roomOf(room).cursors.set(socket, after);
      catchUp(socket, roomOf(room));
    }
  });
});
