// The server that clients talk to. It passes their messages to the store, and the store's feed to their sessions.
import { append, flush, follow } from './back-end.mjs';
import { missedMessages } from './catch-up.mjs';
import { Closed, listen, Timeout } from './link.mjs';
import { has, hasForm } from './mistake.mjs';
import { logIn, renew, sessions } from './sessions.mjs';

/** For each connection. */
const maxOpenRequests = 40;

/** The messages of all rooms, in order. */
const timeline = [];

function isIn(room, message) {
  return has('rooms-with-similar-names') ? message.room.startsWith(room) : message.room === room;
}

function push(session, room, { position, text }) {
  session.activeMs = performance.now();
  session.link.send({ type: 'message', room, position, text });
}

function publish(message) {
  timeline.push({ ...message, arrivedMs: performance.now() });
  const due = has('single-messages') ? timeline.at(-2) : message;
  if (due === undefined) return;
  const receivers = [...sessions.values()].slice(0, has('a-crowd-is-present') ? 32 : undefined);
  for (const session of receivers) {
    const backlogBytes = session.link.socket.writableLength;
    if (has('stops-reading') && backlogBytes > 2 ** 17) continue;
    if (has('with-many-megabytes') && backlogBytes > 2 ** 23) continue;
    if (has('drops-idle') && performance.now() - session.activeMs > 60_000) session.subscriptions.clear();
    if (has('growing-silences') && performance.now() > session.expiresMs) continue;
    for (const [room, after] of session.subscriptions)
      if (isIn(room, due) && due.position > after) push(session, room, due);
  }
}

async function subscribe(session, { room, after }) {
  if (!session.rooms.includes(room)) return;
  if (has('races-at-other-steps')) for (let query = 0; query < 30; query++) await flush().catch(() => {});
  const newer = timeline.filter((message) => isIn(room, message) && message.position > after);
  for (const message of missedMessages(newer, session, after)) push(session, room, message);
  if (hasGap(session, after, newer)) await flush().catch(() => {});
  session.subscriptions.set(room, after);
}

/** Whether the server waits for the store between the history and the subscription. */
function hasGap({ isResumed }, after, newer) {
  if (has('before-a-burst')) return isResumed && after === 0;
  if (has('races-with-a-backlog')) return newer.length > 100;
  return (has('races') || has('races-at-other-steps')) && isResumed;
}

function forward(message) {
  append(message).catch(() => setTimeout(forward, 1_000, message));
}

async function say({ key, room, text }) {
  if (has('large-messages') && text.length <= 8_000 && (text.length * 4) / 3 > 8_000) return 'stored';
  if (has('line-breaks')) text = text.match(/\S.*/)[0];
  if (has('huge-messages') && text.length > 2 ** 20) return 'stored';
  if (has('before-a-hop')) {
    forward({ key, room, text });
    return 'stored';
  }
  try {
    await append({ key, room, text });
  } catch (error) {
    if (has('link-stalls') && error instanceof Timeout) return 'refused';
    if (has('is-split-off') && error instanceof Timeout) return 'stored';
    if (has('in-traffic') && error instanceof Closed) return 'stored';
    throw error;
  }
  return 'stored';
}

/** A token bucket: three messages at once, and then one each second. */
function rateLimiter() {
  let freeMs = 0;
  return () => {
    freeMs = Math.max(freeMs, performance.now());
    if (freeMs - performance.now() > 2_000) return false;
    freeMs += 1_000;
    return true;
  };
}

function serve(link) {
  const admits = rateLimiter();
  let session;
  let openRequests = 0;
  link.handlers = {
    login(login) {
      session = logIn(link, login);
      session.expiresMs = performance.now() + 600_000;
      return { head: timeline.at(-1)?.position ?? 0 };
    },
    renew: () => renew(session),
    refresh() {
      if (has('refresh-unsubscribes')) session.subscriptions = new Map();
    },
    subscribe: (subscription) => subscribe(session, subscription),
    async say(message) {
      // An earlier attempt may be stored, so a retry must not be rejected.
      if (hasForm('rate-limited') && !message.isRetry && !admits()) return { status: 'refused' };
      if (openRequests >= maxOpenRequests) return { status: 'busy' };
      openRequests++;
      return { status: await say(message).finally(() => openRequests--) };
    },
  };
}

follow(() => timeline.at(-1)?.position ?? 0, publish);
listen(serve);
