// BullMQ reconnects by itself.
import { user } from 'tutti/user';

const { Worker } = await import(process.env.VERSION);

const options = { connection: { host: 'redis' }, maxStalledCount: 100 };
const worker = new Worker('jobs', async ({ data }) => user.delivered('jobs', data.text), options);
worker.on('error', (error) => console.error(error.message));
process.on('SIGTERM', () => worker.close().then(() => process.exit()));
