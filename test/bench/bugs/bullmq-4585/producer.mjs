import { defineClient } from 'tutti/user';

const { Queue } = await import(process.env.VERSION);

const queue = new Queue('jobs', { connection: { host: 'redis', maxRetriesPerRequest: null } });
queue.on('error', (error) => console.error(error.message));

defineClient({ send: (_, { text }) => queue.add('work', { text }), retry: true });
