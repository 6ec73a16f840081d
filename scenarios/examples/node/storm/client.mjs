// Logs in before each connection to the chat. After an error or a timeout, the library tries again with a backoff.
import { request } from 'node:http';
import { createInterface } from 'node:readline';
import { defineClient } from 'tutti/user';

async function call(url, options, body) {
  const response = await new Promise((resolve, reject) => {
    request(url, { agent: false, ...options }, resolve)
      .on('error', reject)
      .end(body);
  });
  if (response.statusCode !== 200) throw new Error(`status ${response.resume().statusCode}`);
  return response;
}

defineClient({
  timeoutMs: 2000,
  async connect({ name, signal }) {
    (await call(`http://login:3000/${name}`, { signal })).resume();
    return { close() {} };
  },
  async send(_connection, { text, signal }) {
    (await call('http://chat:3000', { method: 'POST', signal }, encodeURIComponent(text))).resume();
  },
  async *receive(_connection, { after = 0, signal, subscribed }) {
    const input = await call('http://chat:3000', { headers: { 'last-event-id': after }, signal });
    subscribed();
    let cursor = after;
    for await (const line of createInterface({ input })) {
      if (line.startsWith('data: ')) yield { text: decodeURIComponent(line.slice('data: '.length)), cursor: ++cursor };
    }
  },
});
