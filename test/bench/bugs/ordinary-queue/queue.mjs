/** The producer's side of one queue. Jobs that arrive during a write to Redis go into the next write. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { variant } from './variant.mjs';

const origin = variant === 'queue-5' ? (process.env.NODE_ID ?? 0) : randomUUID();
let lastMs = 0;
let counter = 0;

/** The ids of one process ascend, even if its clock steps back. */
function nextId() {
  const nowMs = Math.max(Date.now(), lastMs);
  counter = nowMs === lastMs ? counter + 1 : 0;
  lastMs = nowMs;
  return `${nowMs}-${origin}-${counter}`;
}

export class Queue {
  #redis;
  #name;
  #delayMs;
  #pending = [];
  #isFlushing = false;
  #isRegistered = false;

  constructor(redis, name, { delayMs }) {
    this.#redis = redis;
    this.#name = name;
    this.#delayMs = delayMs;
  }

  /** Resolves once Redis has the job. */
  add(data) {
    return new Promise((resolve) => {
      this.#pending.push({ id: nextId(), data: JSON.stringify(data), resolve });
      if (!this.#isFlushing) void this.#flush();
    });
  }

  async #flush() {
    this.#isFlushing = true;
    while (this.#pending.length > 0) {
      const batch = variant === 'queue-2' ? this.#pending : [...this.#pending];
      try {
        await this.#write(batch);
        for (const { resolve } of this.#pending.splice(0, batch.length)) resolve();
      } catch (error) {
        console.log(error.message);
        await sleep(500);
      }
    }
    this.#isFlushing = false;
  }

  async #write(batch) {
    const registers = variant !== 'queue-3' || !this.#isRegistered;
    const jobs = batch.flatMap(({ id, data }) => [id, data]);
    await this.#redis.addJobs(this.#name, this.#delayMs, registers, jobs);
    this.#isRegistered = true;
  }
}
