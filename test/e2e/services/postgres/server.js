// One of several Socket.IO servers that share a Postgres: it keeps the messages, and carries them between the servers.
import { createServer } from 'node:http';
import { createAdapter } from '@socket.io/postgres-adapter';
import pg from 'pg';
import { Server } from 'socket.io';

const pool = new pg.Pool({ host: 'database', user: 'postgres', database: 'postgres', max: 3 });
const server = createServer();
const io = new Server(server, { adapter: createAdapter(pool) });

const tables = pool.query(`
  CREATE TABLE IF NOT EXISTS messages (id serial, room text, text text, said_at timestamptz DEFAULT now());
  CREATE TABLE IF NOT EXISTS socket_io_attachments (id bigserial, created_at timestamptz, payload bytea);
`);

io.on('connection', (socket) => {
  socket.on('chat message', async ({ room, text }, done) => {
    await tables;
    const { rows } = await pool.query('INSERT INTO messages (room, text) VALUES ($1, $2) RETURNING id', [room, text]);
    io.emit('chat message', { room, text, id: rows[0].id });
    done();
  });
});

server.listen(3000);
