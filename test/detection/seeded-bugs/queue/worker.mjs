// Each job downloads its text on a connection of its own, so a job may finish before an earlier one.
import { connect } from '../chat/link.mjs';
import { has } from '../chat/mistake.mjs';

const broker = connect('broker');
const unfinished = new Set();
const runs = new Set();
let isStopping = false;
let { position: next } = await broker.ask({ type: 'load' });

async function run(position) {
  unfinished.add(position);
  const link = connect('broker');
  const { text } = await link.ask({ type: 'download', position });
  await broker.ask({ type: 'finish', text });
  unfinished.delete(position);
  if (!(isStopping && has('stops-without-saving')))
    await broker.ask({
      type: 'save',
      position: has('saves-past-a-job') ? position + 1 : Math.min(next, ...unfinished),
    });
  link.close();
}

process.once('SIGTERM', async () => {
  isStopping = true;
  await Promise.all(runs);
  process.exit();
});

for (;;) {
  await broker.ask({ type: 'take', position: next });
  if (isStopping) break;
  const job = run(next++).then(() => runs.delete(job));
  runs.add(job);
}
