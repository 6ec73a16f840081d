import { setTimeout as sleep } from 'node:timers/promises';
import mysql from 'mysql2/promise';
import { user } from 'tutti/user';

const pool = mysql.createPool({ host: 'db', user: 'chat', database: 'chat' });

async function query(sql, ...values) {
  for (; ; await sleep(200)) {
    try {
      return (await pool.query({ sql, values, timeout: 2000 }))[0];
    } catch ({ message }) {
      console.log(message);
    }
  }
}

// The SELECT locks the last row, so ids become visible in their order.
const insert = `INSERT INTO messages SELECT COALESCE(MAX(id), 0) + 1, ? FROM messages FOR UPDATE
  ON DUPLICATE KEY UPDATE id = messages.id`;
let sending = Promise.resolve();
user.on('broadcast', ({ text }) => {
  sending = sending.then(() => query(insert, text)).then(() => user.acknowledged(text));
});

for (let latest = 0; ; await sleep(200)) {
  for (const { id, text } of await query('SELECT * FROM messages WHERE id > ? ORDER BY id', latest)) {
    user.delivered('general', text, id);
    latest = id;
  }
}
