// Stands for one person. A message is a key, and the room is ordered by the revisions that created the keys.
import { setTimeout as sleep } from 'node:timers/promises';
import { defineClient } from 'tutti/user';

async function call(method, request) {
  const url = `http://etcd${1 + Math.floor(Math.random() * 3)}:2379/v3/kv/${method}`;
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(request), signal: AbortSignal.timeout(1000) });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

const allKeys = { key: btoa('\0'), range_end: btoa('\0'), sort_target: 'CREATE', sort_order: 'ASCEND' };

defineClient({
  send: (_connection, { text }) => call('put', { key: Buffer.from(text).toString('base64') }),
  async *receive(_connection, { after = 0, signal }) {
    for (; ; await sleep(300, undefined, { signal })) {
      const { kvs = [] } = await call('range', { ...allKeys, min_create_revision: after + 1 });
      for (const { key, create_revision: position } of kvs)
        yield { text: Buffer.from(key, 'base64').toString(), position, cursor: (after = Number(position)) };
    }
  },
  retry: true,
});
