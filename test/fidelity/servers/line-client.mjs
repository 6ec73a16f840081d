// Stands for one person. Each request is a line on a new connection, and a dot ends a complete answer.
import { connect } from 'node:net';
import { text as readAll } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { user } from 'tutti/user';

async function call(request) {
  for (; ; await sleep(200)) {
    const socket = connect({ host: 'server', port: 3000, signal: AbortSignal.timeout(1000) });
    socket.write(`${request}\n`);
    const lines = (await readAll(socket).catch(() => '')).split('\n');
    if (lines.pop() === '.') return lines;
  }
}

let sending = Promise.resolve();
user.on('broadcast', ({ text }) => {
  sending = sending.then(() => call(`say ${text}`)).then(() => user.acknowledged(text));
});

for (const seen = new Set(); ; await sleep(500)) {
  for (const text of await call('list')) {
    if (!seen.has(text)) user.delivered('general', text);
    seen.add(text);
  }
}
