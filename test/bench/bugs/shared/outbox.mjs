// Posts the user's messages in order. Each one is retried until the server acknowledges it.
import { request } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { user } from 'tutti/user';

let turn = Promise.resolve();

user.on('broadcast', ({ room, text }) => {
  turn = turn.then(async () => {
    while (!(await post({ room, text }))) await sleep(500);
    user.acknowledged(text);
  });
});

function post(message) {
  return new Promise((resolve) => {
    const call = request('http://server:3000', { method: 'POST', timeout: 5000 }, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    call.on('timeout', () => call.destroy());
    call.on('error', () => resolve(false));
    call.end(JSON.stringify(message));
  });
}
