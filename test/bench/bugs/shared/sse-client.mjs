// Shows the events of `sse-server.mjs`. A stream without heartbeats is replaced.
import { user } from 'tutti/user';

/** With `reconnectsItself`, the EventSource recovers from errors. Otherwise a new one takes its place. */
export function follow(EventSource, { reconnectsItself = false } = {}) {
  let lastId = '0';
  let source;
  let timer;

  function open() {
    source = new EventSource('http://server:3000', { headers: { 'Last-Event-ID': lastId } });
    source.addEventListener('message', show);
    source.addEventListener('heartbeat', () => replaceAfter(12_000));
    source.addEventListener('error', () => reconnectsItself || replaceAfter(500));
    replaceAfter(12_000);
  }

  function replaceAfter(delayMs) {
    clearTimeout(timer);
    timer = setTimeout(() => {
      for (const event of ['message', 'heartbeat', 'error']) source.removeAllListeners(event);
      source.close();
      open();
    }, delayMs);
  }

  function show({ data, lastEventId }) {
    const { room, text } = JSON.parse(data);
    lastId = lastEventId;
    user.delivered(room, text);
    replaceAfter(12_000);
  }

  open();
}
