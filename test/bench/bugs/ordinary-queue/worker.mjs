/** A worker. It reports a job when the work is done, before the queue learns of that. */
import { setTimeout as sleep } from 'node:timers/promises';
import { defineClient } from 'tutti/user';
import { Consumer } from './consumer.mjs';

const workMs = 20;

defineClient({
  reconnect: false,
  async receive(_connection, { room, deliver, subscribed, closed }) {
    const consumer = new Consumer(room, async (text) => {
      await sleep(workMs);
      await deliver({ text });
    });
    void consumer.run();
    subscribed();
    await closed;
    await consumer.close();
  },
});
