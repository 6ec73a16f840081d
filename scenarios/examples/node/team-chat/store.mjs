// The SDK's store of one room: versions from the server, the user's unacknowledged writes, and a cache on the disk.
import { EventEmitter } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';

const cachedMessages = 20;
const saveDelayMs = 1000;

export class Store extends EventEmitter {
  /** The newest known version of each message, by id. */
  messages = new Map();
  /** No message is missing from this position on, as of the version `cursor`. Both come with the first page. */
  oldest;
  cursor;
  /** Writes that the server has not answered yet. */
  pending = new Set();

  constructor(user, file) {
    super();
    this.user = user;
    this.file = file;
    this.load();
  }

  /** Pages, answers and the stream overtake each other, so the higher version wins. */
  merge(message) {
    const known = this.messages.get(message.id);
    if (known === undefined || known.version < message.version) this.messages.set(message.id, message);
  }

  addPage({ messages, cursor }) {
    for (const message of messages) this.merge(message);
    this.oldest = messages[0]?.position ?? 1;
    this.cursor ??= cursor;
    this.changed();
  }

  /** Keeps a change even if its message is not loaded: a page with an older version may be under way. */
  addFromStream(message) {
    this.merge(message);
    this.cursor = message.version;
    this.changed();
  }

  loaded() {
    const messages = [...this.messages.values()].filter(({ position }) => position >= this.oldest);
    return messages.sort((a, b) => a.position - b.position);
  }

  /** The messages on the screen, oldest first. */
  visible() {
    const visible = new Map(this.loaded().flatMap((message) => (message.isDeleted ? [] : [[message.id, message]])));
    for (const { action, id, text } of this.pending) {
      const isShown = action === 'send' ? !this.messages.has(id) : visible.has(id);
      if (action === 'delete') visible.delete(id);
      else if (isShown) visible.set(id, { text, isPending: true });
    }
    return [...visible.values()];
  }

  /** The number on the room's badge. */
  unread() {
    return this.loaded().filter(({ sender, isDeleted }) => sender !== this.user && !isDeleted).length;
  }

  changed() {
    this.saving ??= setTimeout(() => this.save(), saveDelayMs);
    this.emit('change');
  }

  snapshot() {
    const messages = this.loaded().slice(-cachedMessages);
    return { messages, oldest: messages[0]?.position ?? this.oldest, cursor: this.cursor };
  }

  save() {
    clearTimeout(this.saving);
    this.saving = undefined;
    try {
      writeFileSync(this.file, JSON.stringify(this.snapshot()));
    } catch (error) {
      console.log(`the cache is not saved: ${error.message}`);
    }
  }

  load() {
    try {
      this.restore(JSON.parse(readFileSync(this.file, 'utf8')));
    } catch {
      // The cache is missing or torn, and the server has everything.
    }
  }

  restore({ messages, oldest, cursor }) {
    this.messages = new Map(messages.map((message) => [message.id, message]));
    this.oldest = oldest;
    this.cursor = cursor;
  }
}
