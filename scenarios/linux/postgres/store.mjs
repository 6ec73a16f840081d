// The room is an outbox table in Postgres. Readers poll it for rows after the latest id.
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const log = ({ message }) => console.log(message);
const timeouts = { connectionTimeoutMillis: 3000, query_timeout: 3000, idle_in_transaction_session_timeout: 3000 };
const pool = new pg.Pool({ host: 'db', user: 'postgres', ...timeouts });
pool.on('error', log).on('connect', (connection) => connection.on('error', log));

async function retry(work) {
  for (; ; await sleep(200)) {
    let connection;
    try {
      connection = await pool.connect();
      const result = await work(connection);
      connection.release();
      return result;
    } catch (error) {
      log(error);
      connection?.release(true);
    }
  }
}

// A row gets its id at INSERT, and becomes visible at COMMIT. Without the lock, a later id can become visible first.
async function insert(db, text) {
  await db.query(process.env.LOCK === 'yes' ? 'BEGIN; SELECT pg_advisory_xact_lock(1)' : 'BEGIN');
  await db.query('INSERT INTO outbox (text) VALUES ($1) ON CONFLICT DO NOTHING', [text]);
  await db.query('COMMIT');
}

export const append = (text) => retry((db) => insert(db, text));

export async function* messagesAfter(latest) {
  for (;;) {
    const { rows } = await retry((db) => db.query('SELECT * FROM outbox WHERE id > $1 ORDER BY id', [latest]));
    yield* rows;
    if (rows.length === 0) await sleep(200);
    else latest = rows.at(-1).id;
  }
}
