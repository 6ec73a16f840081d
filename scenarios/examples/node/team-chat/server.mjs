// The HTTP API: POST /write, /page and /follow, with JSON. The answer to /follow is a stream of lines.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { Forbidden, Service } from './service.mjs';

const heartbeatMs = 5000;
const service = new Service();

function follow(user, body, response) {
  const stream = { send: (message) => response.write(jsonLine(message)), end: () => response.destroy() };
  response.on('close', service.follow(user, body, stream)).flushHeaders();
  const heartbeat = setInterval(() => response.write('\n'), heartbeatMs);
  response.on('close', () => clearInterval(heartbeat));
}

createServer(async (request, response) => {
  const body = await json(request).catch(() => undefined);
  if (body === undefined) return;
  const user = service.namesByToken.get(request.headers.authorization);
  try {
    if (request.url === '/follow') follow(user, body, response);
    else response.end(JSON.stringify(request.url === '/page' ? service.page(user, body) : service.write(user, body)));
  } catch (error) {
    if (!(error instanceof Forbidden)) throw error;
    response.writeHead(403, error.message).end();
  }
}).listen(3000);

/** Node's `readline` also ends a line at U+2028 and U+2029, which JSON does not escape. */
function jsonLine(value) {
  return `${JSON.stringify(value).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')}\n`;
}
