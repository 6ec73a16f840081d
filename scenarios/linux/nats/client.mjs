// Stands for one person.
import { user } from 'tutti/user';
import { append, messagesAfter } from './store.mjs';

let sending = Promise.resolve();
user.on('broadcast', ({ text }) => {
  sending = sending.then(() => append(text)).then(() => user.accepted(text));
});

for await (const { text } of messagesAfter(0)) user.delivered('general', text);
