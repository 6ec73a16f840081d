import { defineClient } from 'tutti/user';
import { jetstream } from './jobs.mjs';

defineClient({ send: (_, { id, text }) => jetstream.publish('jobs', text, { msgID: id }), retry: true });
