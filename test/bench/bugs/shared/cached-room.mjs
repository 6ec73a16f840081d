// A room in memory. It writes through to `store.mjs`, and serves its readers from the cache.
import { beginStream, post, serve } from './json-http.mjs';

export function loadHistory(room) {
  return post('http://store:3000/history', { room });
}

export class Room {
  #name;
  #entries;
  #cursor;
  #readers = new Set();

  constructor(name, { entries, cursor }) {
    this.#name = name;
    this.#entries = entries;
    this.#cursor = cursor;
  }

  /** The store's answer also has the messages of earlier calls whose answers were lost. */
  async say(text) {
    const page = await post('http://store:3000/append', { room: this.#name, text, cursor: this.#cursor });
    const known = this.#cursor ?? 0;
    this.#cursor = Math.max(known, page.cursor);
    for (const entry of page.entries.filter(({ position }) => position > known)) {
      this.#entries.push(entry);
      for (const reader of this.#readers) reader(entry);
    }
  }

  follow(after, response) {
    const write = beginStream(response);
    const reader = (entry) => entry.position > after && write(entry);
    this.#entries.forEach(reader);
    this.#readers.add(reader);
    response.on('close', () => this.#readers.delete(reader));
  }
}

/** `open` returns the promise of a room. */
export function serveRooms(open) {
  serve({
    say: async ({ room, text }) => (await open(room)).say(text),
    follow: async ({ room, after }, response) => (await open(room)).follow(after, response),
  });
}
