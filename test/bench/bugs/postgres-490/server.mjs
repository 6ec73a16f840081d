// Keeps the chat in Postgres, and learns of new messages through NOTIFY. Postgres.js reconnects, and listens again.
import { setTimeout as sleep } from 'node:timers/promises';
import { serve } from '../shared/sse-server.mjs';

const { default: postgres } = await import(process.env.VERSION);

const sql = postgres({ host: 'db', user: 'postgres', max: 1, keep_alive: 5, connect_timeout: 5, backoff: () => 0.5 });
const messages = [];
let loading = Promise.resolve();

async function retry(query) {
  for (;;) {
    try {
      return await query();
    } catch (error) {
      console.error(error.message);
      await sleep(500);
    }
  }
}

/** The lock makes rows commit in the order of their ids. */
function append({ room, text }) {
  return retry(
    () => sql`
      WITH added AS (
        INSERT INTO chat (room, text) SELECT ${room}, ${text} FROM pg_advisory_xact_lock(1) ON CONFLICT DO NOTHING
      )
      SELECT pg_notify('said', '')`,
  );
}

function load() {
  loading = loading.then(async () => {
    messages.push(...(await retry(() => sql`SELECT * FROM chat WHERE id > ${messages.at(-1)?.id ?? 0} ORDER BY id`)));
    flush();
  });
}

// Postgres listens before it accepts queries. Later errors of `listen` end the process, and the supervisor restarts it.
await retry(() => sql`SELECT 1`);
const flush = serve({ messages, append });

// The third argument runs after each reconnect, because notifications may be missing.
await sql.listen('said', load, load);
await sql.listen('said', () => console.log('a message was stored'));
