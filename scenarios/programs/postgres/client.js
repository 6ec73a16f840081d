// Stands for one person, whose application asks for new messages ten times a second.
import { setTimeout as sleep } from 'node:timers/promises';
import { defineClient } from 'tutti/user';

const server = `http://${process.env.SERVER}:3000`;

defineClient({
  send: (_connection, { room, text }) => fetch(`${server}/?${new URLSearchParams({ room, text })}`, { method: 'POST' }),
  async *receive(_connection, { room, after = 0, signal }) {
    for (; ; await sleep(100)) {
      const response = await fetch(`${server}/?room=${room}&after=${after}`, { signal });
      for (const { number, text } of await response.json()) yield { text, position: number, cursor: (after = number) };
    }
  },
});
