// A chat with a log and an event bus. A reader's response is a stream: the history, and then the events of the bus.
import { EventEmitter, on } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { entriesAfter } from '../shared/entries.mjs';
import { beginStream, serve } from '../shared/json-http.mjs';
import { append, messages } from '../shared/log.mjs';

const bus = new EventEmitter().setMaxListeners(0);

function subscribe(room, signal) {
  const listen = () => on(bus, `said:${room}`, { signal });
  const events = process.env.VERSION === 'fixed' ? listen() : undefined;
  return (async function* () {
    for await (const [entry] of events ?? listen()) yield entry;
  })();
}

/** Like a fiber, the body of a response begins in its own turn of the event loop. */
async function pump(write, streams) {
  await nextTurn();
  for (const stream of streams) {
    for await (const entry of stream) write(entry);
  }
}

serve({
  say({ room, text }) {
    if (append({ room, text })) bus.emit(`said:${room}`, { text, position: messages.length });
  },
  follow({ room, after }, response) {
    const closed = new AbortController();
    response.on('close', () => closed.abort());
    const streams = [entriesAfter(room, after), subscribe(room, closed.signal)];
    pump(beginStream(response), streams).catch(() => response.destroy());
  },
});
