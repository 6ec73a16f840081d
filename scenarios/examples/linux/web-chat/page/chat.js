// One room in one tab: the messages from the server, and the user's changes that are still on their way.
// A change is `{ key, id, text }`. The first change of an id sends the message, and one without text deletes it.

const retryMs = 2000;
const timeoutMs = 10_000;
const silenceMs = 25_000;
const saveMs = 1000;
const cacheSize = 10;

export class Chat {
  messages = new Map();
  /** The page shows each message from this position on. It keeps news of older ones, for `loadOlder`. */
  oldest = 0;
  /** The page has each version up to this one. */
  cursor = 0;
  outbox = new Map();
  versionsByKey = new Map();
  deliveries = Promise.resolve();

  constructor({ name, room, storage, onChange }) {
    this.name = name;
    this.room = room;
    this.storage = storage;
    this.onChange = onChange;
    this.otherTabs = new BroadcastChannel(`${name}/${room}`);
  }

  async start() {
    const page = (await this.storage.readCache()) ?? (await this.request('page', {}));
    this.cursor = page.cursor;
    this.addPage(page);
    this.otherTabs.onmessage = () => this.loadOutbox();
    await this.loadOutbox();
    this.follow(this.cursor);
  }

  /** The list on the screen. */
  visible() {
    const list = new Map(this.loaded().map((message) => [message.id, message]));
    for (const { id, text, isNew } of this.outbox.values()) {
      const shown = list.get(id);
      const isApplicable = isNew ? !this.messages.has(id) : shown?.text !== undefined;
      if (isApplicable) list.set(id, { id, author: this.name, text: text ?? shown.text, isPending: true });
    }
    return [...list.values()].filter(({ text }) => text !== undefined);
  }

  loaded() {
    const messages = [...this.messages.values()].filter(({ position }) => position >= this.oldest);
    return messages.sort((a, b) => a.position - b.position);
  }

  async loadOlder() {
    this.addPage(await this.request('page', { before: this.oldest }));
  }

  addPage({ messages, oldest }) {
    this.oldest = oldest;
    for (const message of messages) this.merge(message);
    this.changed();
  }

  /** A page of history can overtake the stream, and the stream can overtake a page. */
  merge(message) {
    const knownVersion = this.messages.get(message.id)?.version ?? 0;
    if (message.version > knownVersion) this.messages.set(message.id, message);
  }

  follow(cursor) {
    const query = new URLSearchParams({ room: this.room });
    if (cursor !== undefined) query.set('cursor', cursor);
    this.stream = new EventSource(`/events?${query}`);
    this.reconnectIn(silenceMs);
    this.stream.onmessage = ({ data }) => {
      this.reconnectIn(silenceMs);
      this.receive(JSON.parse(data));
    };
    this.stream.onerror = () => {
      this.stream.close();
      this.reconnectIn(retryMs);
    };
  }

  reconnectIn(delayMs) {
    clearTimeout(this.reconnectTimer);
    this.reconnectTimer = setTimeout(() => this.reconnect(), delayMs);
  }

  reconnect() {
    this.stream.close();
    const forgetsCursor = document.body.dataset.bug === 'reconnect';
    this.follow(forgetsCursor ? undefined : this.cursor);
  }

  receive(messages) {
    for (const message of messages) {
      this.merge(message);
      this.versionsByKey.set(message.key, message.version);
      this.cursor = message.version;
    }
    if (messages.length > 0) this.changed();
  }

  async submit({ id, text }) {
    const key = crypto.randomUUID();
    await this.storage.addToOutbox({ key, id: id ?? key, text, isNew: id === undefined });
    await this.loadOutbox();
    this.otherTabs.postMessage('outbox');
  }

  /** Each tab delivers the whole outbox in order, since any tab may close. The server ignores a repeated key. */
  async loadOutbox() {
    for (const change of await this.storage.readOutbox()) {
      if (this.outbox.has(change.key) || this.versionsByKey.has(change.key)) continue;
      this.outbox.set(change.key, change);
      this.deliveries = this.deliveries.then(() => this.deliver(change));
    }
    this.changed();
  }

  async deliver(change) {
    const { version } = await this.request('change', change);
    this.versionsByKey.set(change.key, version);
    this.changed();
    await this.storage.removeFromOutbox(change);
  }

  changed() {
    // A change stays pending until the stream has brought it, so the message never leaves the screen in between.
    for (const key of this.outbox.keys()) {
      if (this.versionsByKey.get(key) <= this.cursor) this.outbox.delete(key);
    }
    this.saveTimer ??= setTimeout(() => this.save(), saveMs);
    this.onChange();
  }

  /** The messages and their cursor are one record, so tabs may overwrite each other. */
  save() {
    this.saveTimer = undefined;
    const messages = this.loaded().slice(-cacheSize);
    this.storage.writeCache({ messages, oldest: messages[0]?.position ?? 0, cursor: this.cursor });
  }

  async request(path, body) {
    for (;;) {
      try {
        return await this.post(path, body);
      } catch {
        await new Promise((resolve) => setTimeout(resolve, retryMs));
      }
    }
  }

  async post(path, body) {
    const options = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(timeoutMs) };
    const response = await fetch(`/${path}?${new URLSearchParams({ room: this.room })}`, options);
    if (!response.ok) throw new Error(`${path}: ${response.status}`);
    return response.json();
  }
}
