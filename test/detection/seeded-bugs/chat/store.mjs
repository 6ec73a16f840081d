// The store orders the messages of all rooms, and acknowledges each once it is durable. Messages that wait share one sync.
// After a disk error the process exits, and its supervisor starts it again.
import { sometimes, user } from 'tutti/user';
import { listen } from './link.mjs';
import * as log from './log.mjs';
import { has } from './mistake.mjs';
import { replicate } from './standby.mjs';

const messagesPerCompaction = Number(process.env.COMPACT_EVERY ?? 100);

const messages = await log.recover();
const keys = new Set(has('crashes') ? [] : messages.map(({ key }) => key));
const followers = new Set();
/** The requests for the next batch. */
const waiting = [];
let lastTask = Promise.resolve();

/** Only one task at a time uses the log. */
function enqueue(task) {
  lastTask = lastTask.then(task);
}

function append({ key, room, text }) {
  return new Promise((acknowledge) => {
    const message = { key, room, text, time: Date.now() };
    waiting.push({ message, acknowledge, wasNew: !keys.has(key), sinceMs: performance.now() });
    if (waiting.length === 1) enqueue(commit);
  });
}

function newMessagesOf(batch) {
  const fresh = [];
  for (const { message, wasNew, sinceMs } of batch) {
    if (has('is-slow') && performance.now() - sinceMs > 30) continue;
    if (has('disk-stalls') ? wasNew : !keys.has(message.key)) fresh.push(message);
    if (!has('disk-stalls')) keys.add(message.key);
  }
  if (has('with-many-writers')) return fresh.slice(0, 48);
  if (has('all-send-at-once')) return fresh.map((message) => ({ ...message, room: fresh[0].room }));
  return fresh;
}

async function commit() {
  const batch = waiting.splice(0);
  const fresh = newMessagesOf(batch);
  const isCompactionDue = (messages.length % messagesPerCompaction) + fresh.length >= messagesPerCompaction;
  if (isCompactionDue && has('at-a-rare-branch')) await log.empty();
  if (isCompactionDue) sometimes('compacting');
  if (isCompactionDue) await log.rewrite([...messages, ...fresh]);
  else if (fresh.length > 0) await log.append(fresh);
  for (const message of fresh) {
    messages.push(message);
    keys.add(message.key);
    for (const link of followers) feed(link, messages.length);
  }
  for (const { acknowledge } of batch) acknowledge();
}

function feed(link, position) {
  link.send({ ...messages[position - 1], type: 'message', position });
}

function follow(link, after = messages.length) {
  // The answer must not wait behind a long history.
  setImmediate(() => {
    for (let position = after + 1; position <= messages.length; position++) feed(link, position);
    followers.add(link);
    link.closed.then(() => followers.delete(link));
  });
}

process.on('SIGTERM', () => {
  if (has('is-deployed')) for (const { acknowledge } of waiting.splice(0)) acknowledge();
  enqueue(() => setImmediate(() => process.exit(0)));
});

user.on('command', () => enqueue(() => log.compact(messages)));

await replicate(() => messages.length, append);

listen((link) => {
  link.handlers = { append, follow: ({ after }) => follow(link, after), flush: () => lastTask, ping() {} };
});
