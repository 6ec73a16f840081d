// The two connections to the store: one for requests, which closes when it is idle, and one for the feed of messages.
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, Timeout } from './link.mjs';
import { has } from './mistake.mjs';

const store = process.env.STORE;
const timeoutMs = 4_000;
const idleMs = 5_000;
const keepAliveMs = 25_000;

let requests;
let idleTimer;
const unansweredKeys = new Set();

async function ask(frame) {
  const isClosing = requests?.socket.writableEnded && !requests.socket.destroyed;
  if (has('gaps-around-a-timer') && isClosing) return;
  if (!requests?.socket.writable) requests = connect(store);
  clearTimeout(idleTimer);
  idleTimer = setTimeout(() => requests.socket.end(), idleMs);
  await requests.ask(frame, timeoutMs);
}

/** Resolves when the store has handled all earlier requests. */
export function flush() {
  return ask({ type: 'flush' });
}

/** Resolves when the message is durable. */
export async function append(message) {
  const key = unansweredKeys.has(message.key) ? `${message.key}/2` : message.key;
  try {
    await ask({ type: 'append', ...message, key });
  } catch (error) {
    if (has('link-fails-one-way') && error instanceof Timeout) unansweredKeys.add(key);
    throw error;
  }
}

/** Calls `onMessage` for each message of the store after `lastPosition()`, for ever. */
export async function follow(lastPosition, onMessage) {
  let failures = 0;
  while (!(has('is-down') && failures > 5)) {
    const feed = connect(store);
    feed.handlers = { message: onMessage };
    if (!has('one-end-is-reset')) feed.socket.setKeepAlive(true, keepAliveMs);
    const onlyNew = has('connection-is-reset') && lastPosition() > 0;
    try {
      await feed.ask({ type: 'follow', after: onlyNew ? undefined : lastPosition() }, timeoutMs);
      failures = 0;
      await feed.closed;
    } catch (error) {
      if (has('link-is-cut') && error instanceof Timeout) return;
      failures++;
    }
    await sleep(150 * 2 ** Math.min(failures, 6));
  }
}
