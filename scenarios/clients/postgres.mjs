// A client for Postgres. Messages are rows of an outbox table, which readers poll by position.
// SERVER is a URL such as postgres://user:password@db:5432/app.
//
// Guarantees: the default, which is exactly once, in total order, persisted.
// Postgres keeps them under all classes of faults, unless `fsync`, `full_page_writes` or `synchronous_commit` is off.
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { defineClient } from 'tutti/user';

// A row gets its position at INSERT, and becomes visible at COMMIT. With LOCK=no, a later position can become visible
// first, and readers skip the earlier one.
const begin = process.env.LOCK === 'no' ? 'BEGIN' : 'BEGIN; SELECT pg_advisory_xact_lock(1)';

async function connect({ signal }) {
  const db = new pg.Client({ connectionString: process.env.SERVER, query_timeout: 5000 });
  db.on('error', ({ message }) => console.log(message));
  signal.addEventListener('abort', () => db.end());
  await db.connect();
  await db.query(`SET idle_in_transaction_session_timeout = '3s';
    CREATE TABLE IF NOT EXISTS tutti_outbox (position serial PRIMARY KEY, room text, id text UNIQUE, text text)`);
  return db;
}

defineClient({
  connect,
  async send(db, { room, id, text }) {
    await db.query(begin);
    await db.query('INSERT INTO tutti_outbox VALUES (DEFAULT, $1, $2, $3) ON CONFLICT (id) DO NOTHING', [room, id, text]);
    await db.query('COMMIT');
  },
  async *receive(_, { room, after = 0, signal }) {
    const select = 'SELECT * FROM tutti_outbox WHERE room = $1 AND position > $2 ORDER BY position LIMIT 20';
    // The sender's connection would show rows before their commit.
    for (const db = await connect({ signal }); ; ) {
      const { rows } = await db.query(select, [room, after]);
      for (const { text, position } of rows) yield { text, position, cursor: (after = position) };
      if (rows.length === 0) await sleep(200);
    }
  },
  close: (db) => db.end(),
  retry: true,
});
