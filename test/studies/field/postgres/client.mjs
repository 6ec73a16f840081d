import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { defineClient } from 'tutti/user';

const take =
  'DELETE FROM jobs WHERE id = (SELECT id FROM jobs ORDER BY id FOR UPDATE SKIP LOCKED LIMIT 1) RETURNING text';

async function connect({ signal }) {
  const db = new pg.Client({ host: 'db', user: 'postgres', query_timeout: 5000, connectionTimeoutMillis: 5000 });
  db.on('error', ({ message }) => console.log(message));
  signal.addEventListener('abort', () => db.end());
  await db.connect();
  return db;
}

defineClient({
  connect,
  send: (db, { text }) => db.query('INSERT INTO jobs (text) VALUES ($1)', [text]),
  async receive(_, { signal, deliver }) {
    for (const db = await connect({ signal }); ; ) {
      await db.query('BEGIN');
      const [job] = (await db.query(take)).rows;
      if (job) await deliver(job);
      await db.query('COMMIT');
      if (!job) await sleep(200);
    }
  },
  close: (db) => db.end(),
  retry: true,
});
