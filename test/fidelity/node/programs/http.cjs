const { createHash } = require('node:crypto');
const { once } = require('node:events');
const http = require('node:http');
const http2 = require('node:http2');
const https = require('node:https');
const net = require('node:net');
const { Duplex } = require('node:stream');
const { text } = require('node:stream/consumers');
const tls = require('node:tls');

const host = '127.0.0.1';
const pem = require('node:fs').readFileSync('localhost.pem');
const credentials = { key: pem, cert: pem };
const large = '€'.repeat(100_000);
const echo = (request, response) => request.pipe(response);
process.removeAllListeners('warning');
process.env.NODE_TLS_REJECT_UNAUTHORIZED = '0';

async function serve(server, use) {
  await once(server.listen(0, host), 'listening');
  try {
    return await use(server.address().port, server);
  } finally {
    server.close();
    server.closeAllConnections();
  }
}

async function post(url) {
  const response = await fetch(url, { method: 'POST', body: large });
  return [response.status, (await response.text()) === large];
}

function sendIncomplete(bytes, timeouts) {
  const server = http.createServer({ connectionsCheckingInterval: 10, ...timeouts }, () => {});
  return serve(server, (port) => {
    const socket = net.connect(port, host);
    socket.write(bytes);
    return text(socket);
  });
}

async function postOverHttp2(url) {
  const session = http2.connect(url);
  const answers = await Promise.all(['a', large].map((body) => text(session.request({ ':method': 'POST' }).end(body))));
  const pingError = await new Promise((resolve) => session.ping(resolve));
  const result = [session.alpnProtocol, session.socket.remoteAddress, answers[0], answers[1] === large, pingError];
  await new Promise((resolve) => session.close(resolve));
  return result;
}

function greetOverWebSocket({ headers }, socket) {
  const key = `${headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
  const accept = `Sec-WebSocket-Accept: ${createHash('sha1').update(key).digest('base64')}`;
  socket.resume().write(`HTTP/1.1 101 OK\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n${accept}\r\n\r\n`);
  socket.end('\x81\x02hi', 'latin1');
}

require('./checks.cjs')({
  fetch: () => serve(http.createServer(echo), (port) => post(`http://${host}:${port}`)),
  'fetch over TLS': () => serve(https.createServer(credentials, echo), (port) => post(`https://${host}:${port}`)),
  'fetch is refused': () => fetch(`http://${host}:2`).catch((error) => error.cause.code),
  headersTimeout: () => sendIncomplete('GET / HTTP/1.1\r\n', { headersTimeout: 30, requestTimeout: 900_000 }),
  requestTimeout: () =>
    sendIncomplete('PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\n', { requestTimeout: 30 }),
  'an agent reuses its connection until the server closes it': () =>
    serve(https.createServer({ ...credentials, keepAliveTimeout: 0 }, echo), async (port, server) => {
      const agent = new https.Agent({ keepAlive: true });
      const get = async () => {
        const request = https.get({ host, port, agent }, (response) => response.resume());
        await once(agent, 'free');
        return request;
      };
      const requests = [await get(), await get()];
      server.closeIdleConnections();
      await once(requests[1].socket, 'close');
      return requests.map(({ reusedSocket }) => reusedSocket);
    }),
  'microtasks run between the body and the end of a request'() {
    const answer = (request, response) => queueMicrotask(() => response.end(`complete: ${request.complete}`));
    return serve(http.createServer(answer), async (port) => {
      const reply = await text(net.connect(port, host).end('PUT / HTTP/1.0\r\nContent-Length: 1\r\n\r\na'));
      return reply.split('\r\n').at(-1);
    });
  },
  'TLS within TLS'() {
    const inner = tls.createServer(credentials, (socket) => socket.pipe(socket));
    return serve(
      tls.createServer(credentials, (socket) => inner.emit('connection', socket)),
      async (port) => {
        const outer = tls.connect({ host, port });
        const socket = tls.connect({ socket: Duplex.from({ readable: outer, writable: outer }) });
        socket.write('hi');
        const [data] = await once(socket, 'data');
        // Closing aborts the duplex.
        socket.on('error', () => {}).end();
        return String(data);
      },
    );
  },
  'TLS settles name and protocol'() {
    const describe = (socket) => socket.end(`${socket.servername} ${socket.alpnProtocol} ${socket.getProtocol()}`);
    return serve(tls.createServer({ ...credentials, ALPNProtocols: ['c', 'b', 'a'] }, describe), (port) =>
      text(tls.connect({ host, port, servername: 'chat', ALPNProtocols: ['a', 'b'] })),
    );
  },
  'TLS starts on an open connection'() {
    const upgrade = (socket) =>
      socket.write('S', () => new tls.TLSSocket(socket, { isServer: true, ...credentials }).end('hi'));
    return serve(net.createServer(upgrade), async (port) => {
      const socket = net.connect(port, host);
      await once(socket, 'data');
      return text(tls.connect({ socket }));
    });
  },
  'TLS to a plain server': () => serve(http.createServer(echo), (port) => once(https.get({ host, port }), 'response')),
  'HTTP/2': () => serve(http2.createServer(echo), (port) => postOverHttp2(`http://${host}:${port}`)),
  'HTTP/2 over TLS': () =>
    serve(http2.createSecureServer(credentials, echo), (port) => postOverHttp2(`https://${host}:${port}`)),
  'HTTP/2 is refused': () => once(http2.connect(`http://${host}:2`), 'connect'),
  WebSocket: () =>
    serve(http.createServer().on('upgrade', greetOverWebSocket), async (port) => {
      const [{ data }] = await once(new WebSocket(`ws://${host}:${port}`), 'message');
      return data;
    }),
});
