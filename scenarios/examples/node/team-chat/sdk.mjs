// The chat's SDK. It knows nothing of tutti, and has its own timeouts, retries and reconnects.
import { randomUUID } from 'node:crypto';
import { request } from 'node:http';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { Store } from './store.mjs';

/** Longer than two heartbeats of the server. */
const silenceMs = 12_000;
const retryMs = 500;

export class Forbidden extends Error {}

export class Chat {
  closing = new AbortController();
  stores = new Map();
  lastWrite = Promise.resolve();

  constructor({ url, name, token = '', device }) {
    Object.assign(this, { url, name, token, device });
  }

  async register(name) {
    const { token } = await this.write({ action: 'register', name });
    return token;
  }

  createRoom(room, members) {
    return this.write({ action: 'create', room, members });
  }

  removeMember(room, name) {
    return this.write({ action: 'remove', room, name });
  }

  send(room, id, text) {
    return this.writeMessage({ action: 'send', room, id, text });
  }

  edit(room, id, text) {
    return this.writeMessage({ action: 'edit', room, id, text });
  }

  delete(room, id) {
    return this.writeMessage({ action: 'delete', room, id });
  }

  /** Returns the room's store, and keeps it current until the user is removed or the chat is closed. */
  open(room) {
    if (!this.stores.has(room)) {
      const store = new Store(this.name, `${this.device}-${encodeURIComponent(room)}.json`);
      this.stores.set(room, store);
      this.sync(room, store).catch((error) => console.log(`${room} is closed: ${error.message}`));
    }
    return this.stores.get(room);
  }

  close() {
    this.closing.abort();
    for (const store of this.stores.values()) store.save();
  }

  async sync(room, store) {
    if (store.cursor === undefined) store.addPage(await this.call('page', { room }));
    await Promise.all([this.loadOlderPages(room, store), this.retry(() => this.follow(room, store))]);
  }

  async loadOlderPages(room, store) {
    while (store.oldest > 1) store.addPage(await this.call('page', { room, before: store.oldest }));
  }

  async follow(room, store) {
    const stream = await this.post('follow', { room, cursor: store.cursor });
    for await (const line of createInterface(stream)) if (line) store.addFromStream(JSON.parse(line));
    throw new Error('the stream has ended');
  }

  /** Shows the write at once, and takes it back if the server forbids it. */
  async writeMessage(write) {
    const store = this.open(write.room);
    store.pending.add(write);
    store.changed();
    try {
      const { message } = await this.write(write);
      store.merge(message);
    } finally {
      store.pending.delete(write);
      store.changed();
    }
  }

  /** Writes go out one at a time. The key lets the server recognize a retry. */
  write(body) {
    const answer = this.lastWrite.then(() => this.call('write', { ...body, key: randomUUID() }));
    this.lastWrite = answer.catch(() => {});
    return answer;
  }

  call(path, body) {
    return this.retry(async () => json(await this.post(path, body)));
  }

  async retry(attempt) {
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        if (error instanceof Forbidden) throw error;
        await sleep(retryMs * (0.5 + Math.random()), undefined, { signal: this.closing.signal });
      }
    }
  }

  post(path, body) {
    const { signal } = this.closing;
    const options = { method: 'POST', headers: { authorization: this.token }, timeout: silenceMs, signal };
    return new Promise((resolve, reject) => {
      const outgoing = request(`${this.url}/${path}`, options, (response) => {
        if (response.statusCode === 200) return resolve(response);
        response.resume();
        reject(response.statusCode === 403 ? new Forbidden(response.statusMessage) : new Error(response.statusMessage));
      });
      outgoing.on('timeout', () => outgoing.destroy(new Error('the server is silent')));
      outgoing.on('error', reject).end(JSON.stringify(body));
    });
  }
}
