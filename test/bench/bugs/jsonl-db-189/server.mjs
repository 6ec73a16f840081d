// Keeps the chat in jsonl-db. `set` does not wait for the file, so the server awaits `compress` before it acknowledges.
import { rmSync } from 'node:fs';
import { serve } from '../shared/sse-server.mjs';

const { JsonlDB } = await import(process.env.VERSION);

// Only one server runs at a time, so a lock is that of a crashed process.
rmSync('/data/chat.jsonl.lock', { recursive: true, force: true });
const db = new JsonlDB('/data/chat.jsonl', { ignoreReadErrors: true });
await db.open();
const messages = [...db.values()];

async function append(message) {
  if (messages.some(({ text }) => text === message.text)) return;
  db.set(String(messages.length), message);
  await db.compress();
  messages.push(message);
}

serve({ messages, append });
