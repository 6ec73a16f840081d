// Serves the requests A and B, each in several callbacks, and prints the order of all callbacks.
// On real Node, the process blocks on its standard input after the callback that STALL names.
const { readSync, writeSync } = require('node:fs');
const { createServer } = require('node:net');

const waits = { A: process.env.WAITS.split(' '), B: ['immediate', 'immediate'] };
const defer = { immediate: setImmediate, timer: (callback) => setTimeout(callback, 1) };
const order = [];
const unfinished = new Set(['A', 'B', 'end of B']);

function stallAfter(callback) {
  if (process.env.STALL !== callback) return;
  writeSync(1, 'stalled\n');
  readSync(0, Buffer.alloc(1));
  // Like a hold, the stall outlasts the timers.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
}

function finish(part) {
  unfinished.delete(part);
  if (unfinished.size === 0) console.log(order.join(', '));
}

function advance(request, count) {
  const callback = `${request}${count}`;
  order.push(callback);
  queueMicrotask(() => order.push(`microtask of ${callback}`));
  const wait = waits[request][count];
  if (wait === undefined) finish(request);
  else defer[wait](() => advance(request, count + 1));
  stallAfter(callback);
}

let connectionCount = 0;

const server = createServer((socket) => {
  socket.on('data', (request) => advance(String(request), 0));
  socket.on('end', () => {
    order.push('end of B');
    finish('end of B');
  });
  if (++connectionCount > 2) order.push('connection');
  if (connectionCount !== 2) return;
  // After one more poll, the listening socket has left epoll's list of ready descriptors.
  setImmediate(setImmediate, () => {
    console.log('connected');
    stallAfter('connected');
  });
});
server.listen(Number(process.env.PORT), () => console.log(server.address().port));
