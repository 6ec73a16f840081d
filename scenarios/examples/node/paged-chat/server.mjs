// POST /ROOM stores a message. GET /ROOM?before=N is the page before position N. GET /ROOM streams the new messages.
import { appendFileSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text as readText } from 'node:stream/consumers';

const pageSize = 5;
// The log is written again: a power loss may have torn its last line, and a failed sync may have left it in memory.
const [lines] = readFileSync('log', { encoding: 'utf8', flag: 'a+' }).match(/^(\{[^\0\n]*\}\n)*/);
writeFileSync('log.new', lines, { flush: true });
renameSync('log.new', 'log');
fsyncSync(openSync('.', 'r'));
const log = lines.split('\n').flatMap((line) => (line ? JSON.parse(line) : []));
const listeners = new Map();

function store(room, messages, text) {
  const message = { room, position: messages.length + 1, text };
  const line = jsonLine(message);
  appendFileSync('log', line, { flush: true });
  log.push(message);
  for (const [listener, followed] of listeners) if (followed === room) listener.write(line);
  return message;
}

createServer(async (request, response) => {
  const { pathname: room, searchParams } = new URL(request.url, 'http://server');
  const text = await readText(request).catch(() => undefined);
  if (text === undefined) return;
  const messages = log.filter((message) => message.room === room);
  if (request.method === 'POST') {
    response.end(JSON.stringify(messages.find((message) => message.text === text) ?? store(room, messages, text)));
  } else if (searchParams.has('before')) {
    response.end(JSON.stringify(messages.slice(0, searchParams.get('before') - 1).slice(-pageSize)));
  } else {
    listeners.set(response, room);
    response.on('close', () => listeners.delete(response)).flushHeaders();
  }
}).listen(3000);

/** Node's `readline` also ends a line at U+2028 and U+2029, which JSON does not escape. */
function jsonLine(value) {
  return `${JSON.stringify(value).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')}\n`;
}
