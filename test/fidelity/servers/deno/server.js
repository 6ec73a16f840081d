// POST adds a message, and every request returns all messages.
import { DatabaseSync } from 'node:sqlite';

const db = new DatabaseSync('messages.db');
db.exec('create table if not exists messages (text unique)');
Deno.serve({ port: 3000 }, async (request) => {
  if (request.method === 'POST') db.prepare('insert or ignore into messages values (?)').run(await request.text());
  const rows = db.prepare('select text from messages order by rowid').all();
  return Response.json(rows.map(({ text }) => text));
});
