// Shows the server's events. The server has no heartbeat, so a stream that is silent for a minute is replaced.
import EventSource from 'eventsource';
import { user } from 'tutti/user';
import '../shared/outbox.mjs';

// The replay of r3labs/sse includes the event that `Last-Event-ID` names.
let nextId = 0;

function follow() {
  const headers = { 'Last-Event-ID': String(nextId) };
  const source = new EventSource('http://server:3000/events?stream=general', { headers });
  const silence = setTimeout(replace, 60_000);

  function replace() {
    clearTimeout(silence);
    source.removeAllListeners();
    source.close();
    setTimeout(follow, 500);
  }

  source.on('error', replace);
  source.on('message', ({ data, lastEventId }) => {
    silence.refresh();
    nextId = Number(lastEventId) + 1;
    user.delivered('general', JSON.parse(data).text);
  });
}

follow();
