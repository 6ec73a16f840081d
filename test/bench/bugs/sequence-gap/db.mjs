// A table with a sequence: a writer takes an id first, and the row is visible only after its commit.
import { createServer } from 'node:net';
import { receive, send } from '../shared/lines.mjs';

const rows = [];
let lastId = 0;

function answer({ next, row, after }) {
  if (next) return ++lastId;
  if (row) return rows.push(row);
  return rows.filter(({ id }) => id > after).sort((a, b) => a.id - b.id);
}

createServer((socket) => receive(socket, (query) => send(socket, answer(query)))).listen(5432);
