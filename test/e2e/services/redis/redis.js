// The few commands of Redis that the chat needs: lists, and channels to which connections subscribe.
import { createServer } from 'node:net';

const lists = new Map();
const channels = new Map();

const text = (value) => `$${Buffer.byteLength(value)}\r\n${value}\r\n`;
const array = (values) => `*${values.length}\r\n${values.join('')}`;
const number = (value) => `:${value}\r\n`;

const commands = {
  info: () => text('redis_version:7.4.0\r\nloading:0\r\n'),
  client: () => '+OK\r\n',
  rpush(_socket, name, value) {
    const list = lists.get(name) ?? [];
    lists.set(name, list);
    return number(list.push(value));
  },
  subscribe(socket, name) {
    channels.set(name, (channels.get(name) ?? new Set()).add(socket));
    socket.on('close', () => channels.get(name).delete(socket));
    return array([text('subscribe'), text(name), number(1)]);
  },
  publish(_socket, name, message) {
    const subscribers = [...(channels.get(name) ?? [])];
    for (const each of subscribers) each.write(array([text('message'), text(name), text(message)]));
    return number(subscribers.length);
  },
};

/** The commands in these bytes, each an array of texts, and the bytes that are left. */
function parse(bytes) {
  const found = [];
  for (;;) {
    const lines = bytes.toString('latin1').split('\r\n');
    const count = Number(lines[0].slice(1));
    if (lines.length < 2 * count + 2) return [found, bytes];
    const command = lines.slice(1, 2 * count + 1).filter((_, index) => index % 2 === 1);
    found.push(command.map((each) => Buffer.from(each, 'latin1').toString()));
    bytes = bytes.subarray(lines.slice(0, 2 * count + 1).join('\r\n').length + 2);
  }
}

createServer((socket) => {
  let bytes = Buffer.alloc(0);
  socket.on('error', () => socket.destroy());
  socket.on('data', (data) => {
    const [found, rest] = parse(Buffer.concat([bytes, data]));
    bytes = rest;
    for (const [name, ...given] of found) {
      const command = commands[name.toLowerCase()];
      socket.write(command ? command(socket, ...given) : `-ERR unknown command '${name}'\r\n`);
    }
  });
}).listen(6379);
