// A table whose rows have rising numbers. Each request has its own callback, so requests overlap wherever one waits.
import { open } from 'node:fs/promises';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';

const has = (mistake) => process.env.MISTAKE === mistake;

/** An embedded engine answers after one of these waits. */
const engines = {
  none: () => {},
  immediate: nextTurn,
  'three-immediates': () => nextTurn().then(nextTurn).then(nextTurn),
  timer: () => sleep(0),
};
const engine = engines[process.env.ENGINE ?? 'none'];

const log = await open('/data/log', 'a');
/** By number. A row that is not committed leaves a hole. */
const rows = [];
const transactions = new Map();
let lastNumber = 0;

async function store(record) {
  await log.write(`${JSON.stringify(record)}\n`);
  await log.datasync();
}

const statements = {
  insert({ transaction, text }) {
    transactions.set(transaction, { text, number: has('late-commit') ? ++lastNumber : undefined });
  },
  async commit({ transaction }) {
    const { text, number } = transactions.get(transaction);
    const earlier = lastNumber;
    await engine();
    if (number === undefined) lastNumber = (has('between-turns') ? earlier : lastNumber) + 1;
    rows[number ?? lastNumber] = text;
    if (!process.env.UNLOGGED) await store({ text });
  },
  select: ({ after }) => rows.flatMap((text, number) => (number > after ? { number, text } : [])),
  saveOffset: store,
};

const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
  const result = await statements[request.url.slice(1)](await json(request));
  response.end(JSON.stringify(result ?? null));
});
server.listen(3000);
