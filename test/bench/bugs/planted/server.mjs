// A chat over TCP. It is correct if VARIANT starts with `ok`. Every other variant has one bug.
import { pbkdf2 } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { receive, send } from './lines.mjs';
import { append, messages } from './log.mjs';

const variant = process.env.VARIANT;

const known = new Set(variant === 'dedupe-forgotten' ? [] : messages.map(({ text }) => text));
const sockets = new Set();
const subscribers = new Set();
let turn = Promise.resolve();

async function subscribe(socket, seen) {
  for (const message of messages.slice(seen)) send(socket, { said: message });
  if (variant === 'subscribe-gap-read') await readFile(new URL(import.meta.url));
  if (variant === 'subscribe-gap-hash') await promisify(pbkdf2)('password', 'salt', 1000, 8, 'sha1');
  if (variant === 'subscribe-gap-timer') await sleep(1);
  subscribers.add(socket);
}

async function push(socket, message) {
  if (variant === 'async-gzip-order') await promisify(gzip)(message.text);
  if (variant === 'drop-when-slow' && socket.writableNeedDrain) return;
  send(socket, { said: message });
}

async function publish(message) {
  await append(message);
  known.add(message.text);
  messages.push(message);
  for (const subscriber of subscribers) push(subscriber, message);
}

function say(socket, message) {
  const wasKnown = known.has(message.text);
  turn = turn
    .then(async () => {
      const isRetry = variant === 'dedupe-race' ? wasKnown : known.has(message.text);
      if (!isRetry) await publish(message);
      send(socket, { confirmed: message.text });
    })
    // After a disk error, the supervisor starts another process.
    .catch(() => process.exit(1));
}

const server = createServer((socket) => {
  sockets.add(socket);
  socket.on('error', () => {});
  socket.on('close', () => {
    sockets.delete(socket);
    subscribers.delete(socket);
  });
  receive(socket, (packet) => {
    if (packet.say) say(socket, packet.say);
    else if (packet.ping) send(socket, packet);
    else subscribe(socket, packet.seen);
  });
});
server.listen(3000);

if (variant === 'ok-graceful') {
  process.on('SIGTERM', () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
}
