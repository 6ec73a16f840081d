// The toy for the faults of pages, with one room in memory.
// A message with a known key is a retry. A stream begins after the position in `after`.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const script = readFileSync(new URL('page.js', import.meta.url), 'utf8');
const page = `<body data-mistake="${process.env.MISTAKE}"><input><ol></ol><script>${script}</script>`;
const texts = [];
const keys = new Set();
const streams = new Set();

function push(response, text) {
  response.write(`data: ${jsonLine(text)}\n`);
}

createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url, 'http://server');
  if (pathname === '/events') {
    response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
    for (const text of texts.slice(searchParams.get('after') ?? texts.length)) push(response, text);
    streams.add(response);
    response.on('close', () => streams.delete(response));
    return;
  }
  if (request.method === 'GET') return response.writeHead(200, { 'content-type': 'text/html' }).end(page);
  const { key, text } = await json(request).catch(() => ({}));
  if (key !== undefined && !keys.has(key)) {
    keys.add(key);
    texts.push(text);
    for (const stream of streams) push(stream, text);
  }
  response.end();
}).listen(3000);

/** Node's `readline` also ends a line at U+2028 and U+2029, which JSON does not escape. */
function jsonLine(value) {
  return `${JSON.stringify(value).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')}\n`;
}
