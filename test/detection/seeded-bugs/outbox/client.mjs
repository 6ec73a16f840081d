// After each row, a reader saves its offset. So most writes that follow a send are not those of the send itself.
import { once } from 'node:events';
import { Agent, request } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { defineClient } from 'tutti/user';

const pollMs = 300;
let offset = 0;

async function query(agent, statement, values) {
  const call = request(`http://db:3000/${statement}`, { method: 'POST', agent }).end(JSON.stringify(values));
  const [response] = await once(call, 'response');
  return json(response);
}

/** An encoding in which tutti cannot find the id of a message. */
const encode = (text) => (process.env.ENCODED ? [...text].reverse().join('') : text);
let transactionCount = 0;

defineClient({
  connect: ({ name }) => ({ name, writer: new Agent({ keepAlive: true }), reader: new Agent({ keepAlive: true }) }),
  close({ writer, reader }) {
    writer.destroy();
    reader.destroy();
  },
  async send({ name, writer }, { text }) {
    const transaction = `${name}/${++transactionCount}`;
    await query(writer, 'insert', { transaction, text: encode(text) });
    await query(writer, 'commit', { transaction });
  },
  async receive({ reader }, { deliver, subscribed, signal }) {
    subscribed();
    for (;;) {
      for (const { number, text } of await query(reader, 'select', { after: offset })) {
        deliver({ text: encode(text) });
        offset = number;
        await query(reader, 'saveOffset', { offset });
      }
      await sleep(pollMs, undefined, { signal });
    }
  },
});
