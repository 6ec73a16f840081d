// One user's app. It sends each message until it is acknowledged, and resumes each room after its last message.
import { EventEmitter, on } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { defineClient, Rejected } from 'tutti/user';
import { connect } from './link.mjs';
import { mailboxOf } from './mailbox.mjs';
import { has, hasForm } from './mistake.mjs';

const fronts = process.env.FRONTS.split(' ');
const renewalMs = 15_000;
/** The answer to a renewal may wait behind a long backlog. */
const renewalTimeoutMs = 165_000;
const tokenMs = 900_000;

const throttleMs = 200;

let attempts = 0;
let nextSendMs = 0;
const tried = new Set();
const numbers = new Map();
/** By device, the newest position that its last login has announced. */
const heads = new Map();

async function logIn({ device, rooms, signal, lost }) {
  if (hasForm('slow-login')) await sleep(1_000 + 2_000 * Math.random(), undefined, { signal });
  const link = connect(fronts[has('never-returns') ? 0 : attempts++ % fronts.length]);
  const inbox = new EventEmitter();
  link.handlers = { message: (message) => void inbox.emit(message.room, message) };
  link.closed.then(lost);
  const renewals = setInterval(() => link.ask({ type: 'renew' }, renewalTimeoutMs).catch(lost), renewalMs);
  const refreshes = setInterval(() => link.ask({ type: 'refresh' }).catch(lost), tokenMs);
  signal.addEventListener('abort', () => {
    clearInterval(renewals);
    clearInterval(refreshes);
    link.close();
  });
  const { head } = await link.ask({ type: 'login', device, rooms });
  const formerHead = heads.get(device) ?? 0;
  const skipsTo = has('in-a-reconnect') ? formerHead : 0;
  heads.set(device, head);
  return { device, link, inbox, skipsTo, close: () => link.close() };
}

/** The store takes two messages with one key for the same. */
function keyOf(device, id) {
  if (!has('restarts')) return id;
  if (!numbers.has(id)) numbers.set(id, numbers.size);
  return `${device}/${numbers.get(id)}`;
}

async function throttle() {
  const waitMs = Math.max(0, nextSendMs - performance.now());
  nextSendMs = performance.now() + waitMs + throttleMs;
  await sleep(waitMs);
}

async function send({ device, link }, { room, id, text }) {
  if (hasForm('throttled')) await throttle();
  const isRetry = tried.has(id);
  tried.add(id);
  const say = (key) => link.ask({ type: 'say', key, room, text, isRetry });
  const repeat = has('has-slow-links') && setTimeout(() => say(`${id}/2`).catch(() => {}), 150);
  try {
    const { status } = await say(keyOf(device, id));
    if (status === 'refused') throw new Rejected(status);
    if (status === 'busy' && !has('ignores-busy')) throw new Error(status);
  } finally {
    clearTimeout(repeat);
  }
}

async function receive({ link, inbox, skipsTo }, { room, after = 0, signal, deliver }) {
  const messages = on(inbox, room, { signal });
  link.send({ type: 'subscribe', room, after: Math.max(after, skipsTo) });
  const post = mailboxOf(async ({ text, position }) => {
    const handle = () => deliver({ text, cursor: position });
    if (!has('holds-a-message')) await handle();
    else if (await Promise.race([handle(), sleep(10_000, 'late')])) await handle();
  });
  for await (const [message] of messages) post(message);
}

defineClient({ connect: logIn, send, receive, retry: true, pipeline: !hasForm('throttled'), timeoutMs: 8_000 });
