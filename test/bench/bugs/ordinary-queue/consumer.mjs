/** The worker's side of one queue. It runs several jobs at once, and renews their locks. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from './redis.mjs';
import { variant } from './variant.mjs';

const concurrency = 4;
const lockMs = 30_000;

export class Consumer {
  #name;
  #handler;
  #redis = connect();
  #blocking = connect();
  #running = new Set();
  #isClosed = false;

  constructor(name, handler) {
    this.#name = name;
    this.#handler = handler;
  }

  async run() {
    const marker = `${this.#name}:marker`;
    while (!this.#isClosed) {
      try {
        // The marker stays in its list, so it wakes all workers.
        await this.#blocking.blmove(marker, marker, 'LEFT', 'RIGHT', 0);
        await this.#drain();
      } catch (error) {
        console.log(error.message);
        await sleep(500);
      }
    }
  }

  async close() {
    this.#isClosed = true;
    this.#blocking.disconnect();
    await Promise.race([Promise.all(this.#running), sleep(2000)]);
    this.#redis.disconnect();
  }

  async #drain() {
    while (!this.#isClosed) {
      const job = await this.#claim();
      if (job === undefined) return;
      const running = this.#process(job)
        .catch((error) => console.log(error.message))
        .finally(() => this.#running.delete(running));
      this.#running.add(running);
      if (this.#running.size >= concurrency) await Promise.race(this.#running);
    }
  }

  async #claim() {
    const scriptLocks = variant !== 'queue-1';
    const scriptClearsMarker = variant !== 'queue-4';
    const claimed = await this.#redis.claimJob(this.#name, lockMs, scriptLocks, scriptClearsMarker);
    if (claimed === null) {
      if (!scriptClearsMarker) await this.#redis.del(`${this.#name}:marker`);
      return undefined;
    }
    const [id, data] = claimed;
    if (!scriptLocks) await this.#lock(id);
    return { id, data: JSON.parse(data) };
  }

  #lock(id) {
    return this.#redis.set(`${this.#name}:lock:${id}`, 1, 'PX', lockMs);
  }

  async #process({ id, data }) {
    const renewal = setInterval(() => this.#lock(id).catch(() => clearInterval(renewal)), lockMs / 3);
    try {
      await this.#handler(data);
      await this.#redis.finishJob(this.#name, id);
    } finally {
      clearInterval(renewal);
    }
  }
}
