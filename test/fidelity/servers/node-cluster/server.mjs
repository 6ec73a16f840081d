// A chat in a file: two workers serve, and the primary stores. A request is "say TEXT" or "list".
import cluster from 'node:cluster';
import { randomUUID } from 'node:crypto';
import { existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';

function runPrimary() {
  const messages = existsSync('messages') ? JSON.parse(readFileSync('messages')) : [];
  const directory = openSync('.');
  fsyncSync(directory);
  cluster.on('message', (worker, line) => {
    const [, verb, argument] = /^(\w+) ?(.*)/.exec(line);
    if (verb === 'say' && !messages.includes(argument)) {
      messages.push(argument);
      writeFileSync('next', JSON.stringify(messages), { flush: true });
      renameSync('next', 'messages');
      fsyncSync(directory);
    }
    worker.send(verb === 'list' ? messages : []);
  });
  cluster.fork();
  cluster.fork();
}

function runWorker() {
  const waiting = [];
  process.on('message', (lines) => waiting.shift().end([...lines, '.'].join('\n')));
  createServer((socket) => {
    socket.on('error', ({ code }) => console.log(code));
    const lines = createInterface(socket).on('error', () => socket.destroy());
    lines.once('line', (line) => {
      waiting.push(socket);
      process.send(line);
    });
  }).listen(3000);
}

// The digest covers this line.
console.log(process.pid, Math.random(), randomUUID(), performance.now());
if (cluster.isPrimary) runPrimary();
else runWorker();
