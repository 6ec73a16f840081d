const { AsyncLocalStorage } = require('node:async_hooks');
const dns = require('node:dns/promises');
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const { buffer, text } = require('node:stream/consumers');
const { setTimeout: sleep } = require('node:timers/promises');

const host = '127.0.0.1';

async function listen(address = { host, port: 0 }, options = {}) {
  const server = net.createServer(options).listen(address);
  await once(server, 'listening');
  return server.unref();
}

/** Both ends of a new connection. */
async function pair({ path, ...options } = {}) {
  const server = await listen(path, options);
  const client = net.connect({ host, port: server.ref().address().port, path, ...options });
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
  server.close();
  return [client, accepted];
}

function eventsOf(socket) {
  const events = [];
  socket.on('data', (data) => events.push(String(data))).on('end', () => events.push('end'));
  socket.on('error', (error) => events.push(`${error.syscall} ${error.code}`));
  return new Promise((resolve) => socket.on('close', () => resolve(events)));
}

const write = (socket, data) => new Promise((resolve) => socket.write(data, (error) => resolve(error?.code ?? 'ok')));

async function writeToClosedPeer(path) {
  const [client, server] = await pair({ path, allowHalfOpen: true });
  server.destroy();
  await once(client.on('error', () => {}).resume(), 'end');
  const first = await write(client, 'a');
  await sleep(20);
  return [first, await write(client, 'b')];
}

require('./checks.cjs')({
  refused: () => eventsOf(net.connect(1, host)),
  'port in use': async () => listen({ host: '0.0.0.0', port: (await listen()).address().port }),
  'foreign address': () => listen({ host: '192.0.2.77', port: 0 }),
  'other loopback address': async () => eventsOf(net.connect((await listen()).address().port, '127.0.0.2')),
  localhost: () => dns.lookup('localhost', 4),
  async addresses() {
    const [client, server] = await pair();
    const result = [server.remoteAddress, client.remoteFamily, server.remotePort === client.localPort];
    client.end();
    return result;
  },
  async 'half-close'() {
    const [client, server] = await pair({ allowHalfOpen: true });
    server.on('end', () => server.end('answer'));
    return [await Promise.all([client.end('question'), server].map(eventsOf)), client.bytesRead, client.bytesWritten];
  },
  async 'destroy sends a FIN'() {
    const [client, server] = await pair();
    server.write('bye');
    server.destroy();
    return eventsOf(client);
  },
  async 'destroy with unread bytes sends a RST'() {
    const [client, server] = await pair({ pauseOnConnect: true });
    client.write('unread');
    await sleep(20);
    server.destroy();
    return eventsOf(client);
  },
  async resetAndDestroy() {
    const [client, server] = await pair();
    server.resetAndDestroy();
    return eventsOf(client);
  },
  'write to a closed TCP peer': () => writeToClosedPeer(),
  'write to a closed Unix peer': () => writeToClosedPeer('closed.sock'),
  async backpressure() {
    const [client, server] = await pair({ pauseOnConnect: true });
    const bytes = Buffer.alloc(12_000_000, 'abcdefg');
    client.end(bytes);
    await sleep(20);
    return [client.writableLength, (await buffer(server)).equals(bytes)];
  },
  async encodings() {
    const [client, server] = await pair();
    for (const isCorked of [false, true]) {
      if (isCorked) client.cork();
      for (const encoding of ['utf8', 'latin1', 'ascii', 'ucs2']) client.write('ab€', encoding);
    }
    client.end(Uint8Array.of(1, 2));
    return (await buffer(server)).toString('hex');
  },
  async 'own read buffer'() {
    const reads = [];
    const callback = (count, bytes) => reads.push(bytes.toString('utf8', 0, count));
    const [client, server] = await pair({ onread: { buffer: Buffer.alloc(4), callback } });
    server.end('0123456789');
    await once(client, 'close');
    return reads;
  },
  async 'context of callbacks'() {
    const storage = new AsyncLocalStorage();
    const [client, server] = await storage.run('opener', pair);
    const storeAtData = (socket) => new Promise((resolve) => socket.on('data', () => resolve(storage.getStore())));
    return Promise.all([client.end('a'), server.end('b')].map(storeAtData));
  },
  async 'file of a Unix socket'() {
    const server = (await listen('a.sock')).on('connection', (socket) => socket.end('hi'));
    const results = [fs.statSync('a.sock').isSocket(), await listen('a.sock').catch((error) => error.code)];
    fs.linkSync('a.sock', 'b.sock');
    results.push(await text(net.connect('b.sock')));
    server.close();
    for (const path of ['a.sock', 'b.sock', __filename]) results.push(await eventsOf(net.connect(path)));
    return results;
  },
  'open a Unix socket as a file': () => fs.readFileSync('b.sock'),
  'Unix socket in a missing directory': () => listen('missing/a.sock'),
});
