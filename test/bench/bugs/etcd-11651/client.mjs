// A message is a key, and the room is ordered by the revisions that created the keys. A session uses one random member.
import { setTimeout as sleep } from 'node:timers/promises';
import { defineClient } from 'tutti/user';

async function call({ host, token }, method, request) {
  const response = await fetch(`http://${host}:2379/v3/${method}`, {
    method: 'POST',
    headers: token && { authorization: token },
    body: JSON.stringify(request),
    signal: AbortSignal.timeout(2000),
  });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

const room = { key: btoa('chat/'), range_end: btoa('chat0'), sort_target: 'CREATE', sort_order: 'ASCEND' };

defineClient({
  async connect() {
    const host = `etcd${1 + Math.floor(Math.random() * 3)}`;
    const { token } = await call({ host }, 'auth/authenticate', { name: 'chat', password: 'secret' });
    return { host, token, close() {} };
  },
  send: (session, { id, text }) =>
    call(session, 'kv/put', { key: btoa(`chat/${id}`), value: Buffer.from(text).toString('base64') }),
  async *receive(session, { after = 0, signal }) {
    for (let last = after; !signal.aborted; await sleep(300)) {
      const { kvs = [] } = await call(session, 'kv/range', { ...room, min_create_revision: last + 1 });
      for (const { value, create_revision: revision } of kvs) {
        last = Number(revision);
        yield { text: Buffer.from(value, 'base64').toString(), cursor: last };
      }
    }
  },
  retry: true,
});
