// The toy for edits, deletions and removals. It keeps one log of events, and streams that log from a cursor.
// An event with a `text` is a message or its edit.
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const { MISTAKE, STYLE } = process.env;
const lines = readFileSync('log', { encoding: 'utf8', flag: 'a+' }).split('\n');
const events = lines.filter(Boolean).map((line) => JSON.parse(line));
if (MISTAKE === 'skips-first-line') events.shift();
const firstRemoval = MISTAKE === 'restart-forgets-removals' ? events.length : 0;
const streams = new Set();

const isRemoved = (name) => events.slice(firstRemoval).some((event) => event.kind === 'kick' && event.name === name);
const isChange = ({ kind }) => kind === 'edit' || kind === 'delete';

function isSuperseded(event, index) {
  return event.kind === 'edit' && events.slice(index + 1).some(({ id }) => id === event.id);
}

function push(stream, isCatchUp) {
  const getsOnlyEdits = isRemoved(stream.name) && MISTAKE === 'leaks-edits';
  if (isRemoved(stream.name) && MISTAKE !== 'kicks' && !getsOnlyEdits) return stream.response.destroy();
  for (; stream.cursor < events.length; stream.cursor++) {
    const event = events[stream.cursor];
    if (getsOnlyEdits && event.kind !== 'edit') continue;
    if (MISTAKE === 'changes' && isCatchUp && stream.isResumed && isChange(event)) continue;
    if (STYLE === 'merges-edits' && isSuperseded(event, stream.cursor)) continue;
    stream.response.write(jsonLine({ ...event, cursor: stream.cursor + 1 }));
  }
  stream.response.write('{"kind":"caught-up"}\n');
}

function pushToAll() {
  for (const stream of streams) push(stream, false);
}

function write(event, response) {
  const isRejected = STYLE === 'rejects-some' && isChange(event) && Math.random() < 0.3;
  if (isRejected) return response.writeHead(403).end();
  const isRetry = event.kind === 'send' && events.some(({ id }) => id === event.id);
  if (!isRetry) {
    events.push(event);
    const isKept = !(MISTAKE === `forgets-${event.kind}`);
    if (isKept) appendFileSync('log', jsonLine(event), { flush: true });
    if (STYLE === 'merges-edits') setTimeout(pushToAll, 50);
    else pushToAll();
  }
  response.end();
}

createServer(async (request, response) => {
  const body = await json(request).catch(() => undefined);
  if (body === undefined) return;
  if (isRemoved(body.user)) return response.writeHead(403).end();
  if (body.kind !== 'follow') return write(body, response);
  const stream = { name: body.user, cursor: body.after ?? 0, isResumed: body.after !== undefined, response };
  streams.add(stream);
  response.on('close', () => streams.delete(stream));
  push(stream, true);
}).listen(3000);

/** Node's `readline` also ends a line at U+2028 and U+2029, which JSON does not escape. */
function jsonLine(value) {
  return `${JSON.stringify(value).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')}\n`;
}
