// Each request goes to a random server. The cursor is the number of messages that the client has.
import { connect } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { defineClient } from 'tutti/user';

function call(request) {
  const socket = connect(3000, `server${1 + Math.floor(Math.random() * 3)}`);
  socket.setTimeout(3000, () => socket.destroy(new Error('timeout')));
  socket.write(`${JSON.stringify(request)}\n`);
  return json(socket);
}

defineClient({
  send: (_, { id, text }) => call({ id, text }),
  async *receive(_, { after = 0, signal }) {
    for (let count = after; !signal.aborted; await sleep(300)) {
      for (const text of await call({ after: count }).catch(() => [])) yield { text, cursor: ++count };
    }
  },
  retry: true,
});
