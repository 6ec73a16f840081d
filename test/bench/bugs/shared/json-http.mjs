// Requests and responses with JSON bodies.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

/** Throws unless the status is 200. */
export async function post(url, body) {
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(4000) });
  const text = await response.text();
  if (!response.ok) throw new Error(`${response.status} ${text}`);
  return JSON.parse(text);
}

/** Each route gets the body and the response. Unless it has begun a response, its result is the answer. */
export function serve(routes) {
  return createServer(async (request, response) => {
    try {
      const result = await routes[request.url.slice(1)](await json(request), response);
      if (!response.headersSent) response.end(JSON.stringify(result ?? null));
    } catch (error) {
      console.error(error.message);
      if (response.headersSent) response.destroy();
      else response.writeHead(503).end(error.message);
    }
  }).listen(3000);
}

/** Begins a response with one line of JSON for each value, and empty lines as heartbeats. Returns its writer. */
export function beginStream(response) {
  response.writeHead(200).flushHeaders();
  const heartbeat = setInterval(() => (response.destroyed ? clearInterval(heartbeat) : response.write('\n')), 5000);
  return (value) => response.write(`${JSON.stringify(value)}\n`);
}
