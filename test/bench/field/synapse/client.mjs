import { setTimeout as sleep } from 'node:timers/promises';
import { defineClient, Rejected } from 'tutti/user';
import { alias, call } from './matrix.mjs';

// A transaction id is unique within one device, so the device stays the same.
function logIn(name, signal) {
  const account = { password: 'secret', device_id: name };
  const identifier = { type: 'm.id.user', user: name };
  return call('POST', 'login', { body: { ...account, type: 'm.login.password', identifier }, signal }).catch(
    (error) => {
      if (error.status !== 403) throw error;
      return call('POST', 'register', {
        body: { ...account, username: name, auth: { type: 'm.login.dummy' } },
        signal,
      });
    },
  );
}

let login;
let room;

defineClient({
  async connect({ name, signal }) {
    login ??= await logIn(name, signal);
    const token = login.access_token;
    room ??= await call('POST', `join/${alias('general')}`, { token, body: {}, signal });
    return { token, path: `rooms/${encodeURIComponent(room.room_id)}` };
  },
  async send({ token, path }, { id, text, signal }) {
    const body = { msgtype: 'm.text', body: text };
    await call('PUT', `${path}/send/m.room.message/${id}`, { token, body, signal }).catch((error) => {
      throw error.status === 413 ? new Rejected(error.message) : error;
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
