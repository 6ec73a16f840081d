// A message is a key, which a transaction creates once. A receiver watches one random member, from its last revision.
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { defineClient } from 'tutti/user';

async function post(method, request, signal) {
  const url = `http://etcd${1 + Math.floor(Math.random() * 3)}:2379/v3/${method}`;
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(request), signal });
  if (!response.ok) throw new Error(await response.text());
  return response;
}

/** etcd reports the progress of a watch every 5 s. */
const silenceMs = 15_000;

defineClient({
  async send(_, { id, text }) {
    const key = btoa(`chat/${id}`);
    const compare = [{ key, target: 'CREATE', create_revision: 0 }];
    const success = [{ request_put: { key, value: Buffer.from(text).toString('base64') } }];
    await (await post('kv/txn', { compare, success }, AbortSignal.timeout(1000))).json();
  },
  async *receive(_, { after = 0, signal }) {
    const watch = { key: btoa('chat/'), range_end: btoa('chat0'), start_revision: after + 1, progress_notify: true };
    const silence = new AbortController();
    const timer = setTimeout(() => silence.abort(), silenceMs);
    const { body } = await post('watch', { create_request: watch }, AbortSignal.any([signal, silence.signal]));
    const input = Readable.fromWeb(body).on('error', ({ message }) => console.log(message));
    for await (const line of createInterface({ input })) {
      timer.refresh();
      for (const { kv } of JSON.parse(line).result.events ?? []) {
        yield { text: Buffer.from(kv.value, 'base64').toString(), cursor: Number(kv.mod_revision) };
      }
    }
  },
  retry: true,
});
