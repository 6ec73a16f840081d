/** The chat's table in Postgres. The messages of each room are numbered from 1, without gaps. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { variant } from './variant.mjs';

export const pageSize = 200;
const maxInlineBytes = 7000;

const options = {
  connectionString: 'postgres://postgres@db',
  connectionTimeoutMillis: 5000,
  query_timeout: 20_000,
  keepAlive: true,
  keepAliveInitialDelayMillis: 10_000,
};
const pool = new pg.Pool({ ...options, max: 4 }).on('error', console.log);

/** Returns the number of the new message, or undefined for the retry of a stored message. */
export async function append({ room, id, text }) {
  // The body is JSON, because a text column cannot hold a NUL.
  const body = JSON.stringify(text);
  const roomSql = pg.escapeLiteral(room);
  const isInline = variant === 'chat-2' || Buffer.byteLength(JSON.stringify(body)) <= maxInlineBytes;
  const lock = variant === 'chat-5' ? '' : `SELECT pg_advisory_xact_lock(hashtext(${roomSql}));`;
  // The statements of one query form one transaction.
  const results = await pool.query(`${lock}
    WITH added AS (
      INSERT INTO messages (room, seq, id, body)
      SELECT ${roomSql}, coalesce(max(seq), 0) + 1, ${pg.escapeLiteral(id)}, ${pg.escapeLiteral(body)}
      FROM messages WHERE room = ${roomSql}
      ON CONFLICT DO NOTHING RETURNING *
    )
    SELECT seq, pg_notify('messages',
      json_build_object('room', room, 'seq', seq, 'body', ${isInline ? 'body' : 'NULL'})::text)
    FROM added`);
  return [results].flat().at(-1).rows[0]?.seq;
}

export async function newestSeq(room) {
  const { rows } = await pool.query('SELECT coalesce(max(seq), 0) AS seq FROM messages WHERE room = $1', [room]);
  return rows[0].seq;
}

export async function readPage(room, after) {
  const limit = variant === 'chat-6' ? pageSize : pageSize + 1;
  const sql = 'SELECT seq, body FROM messages WHERE room = $1 AND seq > $2 ORDER BY seq LIMIT $3';
  const { rows } = await pool.query(sql, [room, after, limit]);
  return { messages: rows.slice(0, pageSize), hasMore: rows.length > pageSize };
}

/** Listens forever. Notifications are lost between two connections, so `onConnect` must read the table. */
export async function listen({ onMessage, onConnect }) {
  for (;;) {
    const client = new pg.Client(options).on('error', console.log);
    client.on('notification', ({ payload }) => onMessage(JSON.parse(payload)));
    try {
      await client.connect();
      await client.query('LISTEN messages');
      onConnect();
      await once(client, 'end');
    } catch (error) {
      console.log(error);
    }
    client.end().catch(console.log);
    await sleep(500);
  }
}
