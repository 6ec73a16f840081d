import { defineClient } from 'tutti/user';
import { connect } from './jobs.mjs';

defineClient({
  connect,
  async *receive({ jetstream }, { signal, subscribed }) {
    const consumer = await jetstream.consumers.get('jobs', 'workers');
    subscribed();
    while (!signal.aborted) {
      const job = await consumer.next({ expires: 2000 });
      if (!job) continue;
      yield { text: job.string() };
      job.ack();
    }
  },
});
