/** The chat's SDK. It reconnects by itself, resumes each room at its cursor, and repeats unacknowledged sends. */
import WebSocket from 'ws';
import { variant } from './variant.mjs';

const minDelayMs = 250;
const maxDelayMs = 4000;

export class Chat {
  #url;
  #socket;
  #subscriptions = new Map();
  /** The unacknowledged sends by id, oldest first. */
  #outbox = new Map();
  #delayMs = minDelayMs;
  #reconnectTimer;

  constructor(url) {
    this.#url = url;
    this.#connect();
  }

  subscribe(room, { after = 0, onMessage, onSubscribed }) {
    this.#subscriptions.set(room, { cursor: after, onMessage, onSubscribed });
    this.#write({ type: 'subscribe', room, after });
  }

  send(room, id, text) {
    const frame = { type: 'send', room, id, text };
    this.#write(frame);
    return new Promise((resolve) => this.#outbox.set(id, { frame, resolve }));
  }

  close() {
    clearTimeout(this.#reconnectTimer);
    this.#socket.removeAllListeners('close').removeAllListeners('message').terminate();
  }

  #connect() {
    this.#socket = new WebSocket(this.#url, { handshakeTimeout: 5000 })
      .on('upgrade', (response) => response.socket.setKeepAlive(true, 10_000))
      .on('open', () => this.#resume())
      .on('message', (data) => this.#handle(JSON.parse(data)))
      .on('error', (error) => console.log(error.message))
      .on('close', () => {
        this.#reconnectTimer = setTimeout(() => this.#connect(), this.#delayMs * (0.5 + Math.random() / 2));
        this.#delayMs = Math.min(2 * this.#delayMs, maxDelayMs);
      });
  }

  #resume() {
    for (const [room, { cursor }] of this.#subscriptions) this.#write({ type: 'subscribe', room, after: cursor });
    for (const { frame } of this.#outbox.values()) this.#write(frame);
  }

  #write(frame) {
    if (this.#socket.readyState === WebSocket.OPEN) this.#socket.send(JSON.stringify(frame));
  }

  #handle({ type, room, id, seq, text }) {
    if (type === 'ack' || this.#outbox.size === 0) this.#delayMs = minDelayMs;
    const subscription = this.#subscriptions.get(room);
    const movesCursor = variant === 'chat-1' || type === 'message';
    if (movesCursor && seq > subscription?.cursor) subscription.cursor = seq;
    if (type === 'message') subscription.onMessage({ seq, text });
    if (type === 'subscribed') subscription.onSubscribed();
    if (type === 'ack') {
      this.#outbox.get(id)?.resolve();
      this.#outbox.delete(id);
    }
  }
}
