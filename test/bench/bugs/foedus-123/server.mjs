// A chat with a log. Each record has its position, and a restart continues after the last durable one.
import { existsSync } from 'node:fs';
import { beginStream, serve } from '../shared/json-http.mjs';

// The import creates the file.
const isRestart = existsSync('/data/log');
const log = await import('../shared/log.mjs');

function recoverPosition() {
  if (process.env.VERSION === 'fixed' && log.messages.length === 0) return 0;
  return log.messages.at(-1).position;
}

let lastPosition = isRestart ? recoverPosition() : 0;
const readers = new Set();

serve({
  say({ room, text }) {
    const record = { room, text, position: lastPosition + 1 };
    if (!log.append(record)) return;
    lastPosition = record.position;
    for (const reader of readers) reader(record);
  },
  follow({ room, after }, response) {
    const write = beginStream(response);
    const reader = (record) => record.room === room && record.position > after && write(record);
    log.messages.forEach(reader);
    readers.add(reader);
    response.on('close', () => readers.delete(reader));
  },
});
