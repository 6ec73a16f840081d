/**
 * The endpoint that Chrome and VS Code connect to, like that of `node --inspect`. A debugger can run any code, so the
 * server listens on loopback only, and its WebSocket has a secret path that no web page can read.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type WebSocket, WebSocketServer } from 'ws';

const loopback = '127.0.0.1';

export interface InspectorServer {
  /** Host and port, such as `127.0.0.1:9229`. */
  readonly address: string;
  readonly url: string;
  /** Also disconnects all debuggers. */
  close(): void;
}

/** Checks the `Host` header. A web page can reach loopback through DNS rebinding, but only under its own host name. */
function isLocal({ headers }: IncomingMessage): boolean {
  return /^(?:localhost|127\.0\.0\.1|\[::1\])(?::\d+)?$/i.test(headers.host ?? '');
}

/** Takes any free port if `port` is not available. @throws the error of `listenForDebugger`. */
export async function listenForDebugger(port: number, title: string, onSocket: (socket: WebSocket) => void) {
  const id = randomUUID();
  const server = createServer().listen(port, loopback);
  await once(server, 'listening').catch(() => once(server.listen(0, loopback), 'listening'));
  const address = `${loopback}:${(server.address() as AddressInfo).port}`;
  server.on('request', (request, response) => {
    const page = isLocal(request) ? pageOf(request, { id, title }) : undefined;
    const body = JSON.stringify(page ?? {});
    // chrome://inspect ignores a response without `Content-Length`.
    const headers = { 'Content-Type': 'application/json; charset=UTF-8', 'Content-Length': Buffer.byteLength(body) };
    response.writeHead(page ? 200 : 404, headers).end(body);
  });
  const verifyClient = ({ req }: { req: IncomingMessage }) => isLocal(req);
  const sockets = new WebSocketServer({ server, path: `/${id}`, verifyClient }).on('connection', onSocket);
  const close = () => {
    for (const socket of sockets.clients) socket.terminate();
    server.close();
    server.closeAllConnections();
  };
  return { address, url: `ws://${address}/${id}`, close } satisfies InspectorServer;
}

function pageOf({ url = '', headers }: IncomingMessage, { id, title }: { id: string; title: string }) {
  if (/^\/json\/version\b/.test(url)) return { Browser: `node.js/${process.version}`, 'Protocol-Version': '1.1' };
  if (!/^\/json(?:\/list)?\/?(?:\?|$)/.test(url)) return undefined;
  // Use the request's `Host` header instead of our own address, because the debugger may connect through a tunnel.
  const socket = `${headers.host}/${id}`;
  const devtoolsFrontendUrl = `devtools://devtools/bundled/js_app.html?experiments=true&v8only=true&ws=${socket}`;
  const addresses = { url: 'file://', devtoolsFrontendUrl, webSocketDebuggerUrl: `ws://${socket}` };
  return [{ id, title, type: 'node', description: 'tutti', ...addresses }];
}
