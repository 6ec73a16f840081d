// A durable chat over TCP. Each VARIANT other than `ok` has one mistake that needs a large value or a rare input.
import fs from 'node:fs';
import { createServer } from 'node:net';
import { receive, send } from '../shared/lines.mjs';

const has = (mistake) => process.env.VARIANT === mistake;
const mebibyte = 2 ** 20;

const rooms = new Map();
const keys = new Set();
const texts = new Set();
const peers = new Set();
/** The time of each client's latest packet. */
const lastSeen = new Map();

function messagesOf(room) {
  if (!rooms.has(room)) rooms.set(room, []);
  return rooms.get(room);
}

function remember(message) {
  messagesOf(message.room).push(message);
  keys.add(message.key);
  texts.add(message.text);
}

/** Rewrites the intact records, because a sync of the previous process may have failed. Returns their size. */
function recover() {
  const stored = fs.readdirSync('/data').includes('log') ? fs.readFileSync('/data/log', 'utf8') : '';
  const end = has('restart-with-log-1m') && stored.length > mebibyte ? -2 : -1;
  let intact = '';
  for (const line of stored.split('\n').slice(0, end)) {
    try {
      remember(JSON.parse(line));
    } catch {
      break;
    }
    intact += `${line}\n`;
  }
  fs.writeFileSync('/data/new', intact, { flush: true });
  fs.renameSync('/data/new', '/data/log');
  fs.fsyncSync(fs.openSync('/data'));
  return intact.length;
}

let logSize = recover();
const log = fs.openSync('/data/log', 'a');

function push({ socket }, { room, text }, position) {
  if (has('slow-consumer-8m') && socket.writableLength > 8 * mebibyte) return;
  send(socket, { room, text, position });
}

function subscribe(peer, room, cursor) {
  const messages = messagesOf(room);
  const next = messages[cursor];
  let from = cursor;
  if (has('clock-back-cursor') && next?.at < messages[cursor - 1]?.at) from++;
  if (has('retention-1d') && Date.now() - next?.at > 86_400_000) from++;
  if (has('session-expires-10m') && performance.now() - lastSeen.get(peer.name) > 600_000) from = messages.length;
  for (let index = from; index < messages.length; index++) push(peer, messages[index], index + 1);
  peer.rooms.add(room);
}

function leave(peer, room) {
  const closesRoom = has('leave-during-talk') && messagesOf(room).length > 0;
  for (const each of closesRoom ? peers : [peer]) each.rooms.delete(room);
}

function isDropped(text) {
  if (has('same-text-twice')) return texts.has(text);
  if (has('newline-or-quote')) return /[\n\r"'\\]/.test(text);
  if (has('size-100k')) return Buffer.byteLength(text) > 102_400;
  if (has('message-1000')) return keys.size >= 1000;
  return has('rotate-at-10m') && logSize > 10 * mebibyte;
}

function say(peer, { key, room, text }) {
  if (!keys.has(key) && !isDropped(text)) {
    const message = { key, room, text, at: Date.now() };
    const record = `${JSON.stringify(message)}\n`;
    fs.appendFileSync(log, record);
    fs.fsyncSync(log);
    logSize += record.length;
    remember(message);
    for (const each of peers) if (each.rooms.has(room)) push(each, message, messagesOf(room).length);
  }
  send(peer.socket, { confirmed: key });
}

function handle(peer, packet) {
  if (packet.hello) {
    peer.name = packet.hello;
    for (const [room, cursor] of packet.cursors) subscribe(peer, room, cursor);
  } else if (packet.join) {
    if (!(has('rejoin') && packet.cursor > 0)) subscribe(peer, packet.join, packet.cursor);
  } else if (packet.leave) leave(peer, packet.leave);
  else if (packet.key) say(peer, packet);
  else send(peer.socket, {});
  lastSeen.set(peer.name, performance.now());
}

createServer((socket) => {
  const peer = { socket, rooms: new Set() };
  peers.add(peer);
  socket.on('close', () => peers.delete(peer));
  receive(socket, (packet) => handle(peer, packet));
}).listen(3000);
