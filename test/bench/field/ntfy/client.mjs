import { on } from 'node:events';
import { get } from 'node:http';
import { createInterface } from 'node:readline';
import { defineClient, Rejected } from 'tutti/user';

const topic = 'http://ntfy:8080/general';
// The server sends a keepalive every 45 s.
const silenceMs = 60_000;
const lastIdByDevice = new Map();

defineClient({
  // The client sends only while its stream is open.
  connect: ({ device, signal, lost }) =>
    new Promise((resolve, reject) => {
      const url = `${topic}/json?since=${lastIdByDevice.get(device) ?? 'all'}`;
      const request = get(url, { signal, timeout: silenceMs }, (response) =>
        resolve({ device, lines: on(createInterface(response).on('error', lost), 'line', { signal }) }),
      );
      request.on('timeout', () => request.destroy(new Error('no keepalive')));
      request.on('error', reject).on('close', lost);
    }),
  async send(_connection, { text, signal }) {
    const response = await fetch(topic, { method: 'POST', body: text, signal });
    const answer = await response.text();
    if (response.status === 400 || response.status === 413) throw new Rejected(answer);
    if (!response.ok) throw new Error(answer);
  },
  async *receive({ device, lines }) {
    for await (const [line] of lines) {
      const { event, id, message, error } = JSON.parse(line);
      if (error) throw new Error(error);
      if (event !== 'message') continue;
      yield { text: message };
      lastIdByDevice.set(device, id);
    }
  },
  close() {},
  retry: true,
});
