// Sends with `/say`, and reads the lines of `/follow`. A stream without heartbeats is replaced.
import { once } from 'node:events';
import { request } from 'node:http';
import { finished } from 'node:stream/promises';
import { defineClient } from 'tutti/user';
import { post } from './json-http.mjs';

defineClient({
  retry: true,
  send: (_connection, { room, text }) => post('http://server:3000/say', { room, text }),
  async receive(_connection, { room, after = 0, signal, subscribed, deliver }) {
    const call = request('http://server:3000/follow', { method: 'POST', agent: false, timeout: 12_000, signal });
    call.on('timeout', () => call.destroy()).on('error', (error) => console.error(error.message));
    const [response] = await once(call.end(JSON.stringify({ room, after })), 'response');
    if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
    subscribed();
    let unread = '';
    response.setEncoding('utf8').on('data', (chunk) => {
      const lines = (unread + chunk).split('\n');
      unread = lines.pop();
      for (const line of lines.filter(Boolean)) {
        const { position, text } = JSON.parse(line);
        deliver({ text, cursor: position });
      }
    });
    await finished(response);
  },
});
