// Stands for a service that writes to an outbox table, and reads it.
import { user } from 'tutti/user';
import { append, messagesAfter } from './store.mjs';

let sending = Promise.resolve();
user.on('broadcast', ({ text }) => {
  sending = sending.then(() => append(text)).then(() => user.accepted(text));
});

for await (const { id, text } of messagesAfter(0)) user.delivered('general', text, id);
