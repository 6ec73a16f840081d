import { setTimeout as sleep } from 'node:timers/promises';
import { defineClient, Refused } from 'tutti/user';
import { alias, call } from './matrix.mjs';

let login;

defineClient({
  // A transaction id is unique within one device, so the device stays the same.
  async connect({ name, signal }) {
    const body = {
      type: 'm.login.password',
      identifier: { type: 'm.id.user', user: name },
      password: 'secret',
      device_id: name,
    };
    login ??= await call('POST', 'login', { body, signal });
    const { room_id } = await call('GET', `directory/room/${alias('general')}`, { signal });
    return { token: login.access_token, path: `rooms/${encodeURIComponent(room_id)}` };
  },
  async send({ token, path }, { id, text, signal }) {
    const body = { msgtype: 'm.text', body: text };
    await call('PUT', `${path}/send/m.room.message/${id}`, { token, body, signal }).catch((error) => {
      throw error.status === 413 ? new Refused(error.message) : error;
    });
  },
  async *receive({ token, path }, { after, signal }) {
    for (;;) {
      const { chunk, end } = await call('GET', `${path}/messages?dir=f&limit=50${after ? `&from=${after}` : ''}`, {
        token,
        signal,
      });
      after = end ?? after;
      for (const { type, content } of chunk) if (type === 'm.room.message') yield { text: content.body, cursor: after };
      if (chunk.length === 0) await sleep(1000);
    }
  },
  close() {},
  retry: true,
  timeoutMs: 10_000,
});
