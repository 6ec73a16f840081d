import { setTimeout as sleep } from 'node:timers/promises';
import { user } from 'tutti/user';

const { SERVER = 'http://proxy/' } = process.env;

async function call(options) {
  for (; ; await sleep(200)) {
    try {
      const response = await fetch(SERVER, { ...options, signal: AbortSignal.timeout(1000) });
      return await response.json();
    } catch ({ message }) {
      console.log(message);
    }
  }
}

let sending = Promise.resolve();
user.on('broadcast', ({ text }) => {
  sending = sending.then(() => call({ method: 'POST', body: text })).then(() => user.acknowledged(text));
});

for (let seen = 0; ; await sleep(200)) {
  const messages = await call();
  for (const text of messages.slice(seen)) user.delivered('general', text);
  seen = messages.length;
}
