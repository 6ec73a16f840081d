// Each instance writes one message at a time, and polls for higher ids. The mistake: two instances can commit out of order.
import { connect, createServer } from 'node:net';
import { receive, send } from '../shared/lines.mjs';

function openDatabase() {
  const socket = connect(5432, 'db').setNoDelay();
  const waiting = [];
  receive(socket, (answer) => waiting.shift()(answer));
  return (query) => {
    send(socket, query);
    return new Promise((resolve) => waiting.push(resolve));
  };
}

const write = openDatabase();
const read = openDatabase();
const clients = new Set();
let after = 0;
let turn = Promise.resolve();

setInterval(async () => {
  for (const { id, text } of await read({ after })) {
    if (id <= after) continue;
    after = id;
    for (const client of clients) send(client, { said: text });
  }
}, 500);

createServer((socket) => {
  clients.add(socket);
  receive(socket, (text) => {
    turn = turn.then(async () => {
      await write({ row: { id: await write({ next: true }), text } });
      send(socket, { confirmed: text });
    });
  });
}).listen(3000);
