// Adds jobs. A job counts as delivered when its result arrives.
import { defineClient } from 'tutti/user';
import { connect } from '../chat/link.mjs';

defineClient({
  connect({ lost }) {
    const link = connect(process.env.SERVER ?? 'broker');
    link.closed.then(lost);
    return link;
  },
  send: (link, { text }) => link.ask({ type: 'add', text }).then(() => {}),
  async receive(link, { after = 0, deliver, subscribed, closed }) {
    link.handlers = { result: deliver };
    await link.ask({ type: 'follow', after });
    subscribed();
    await closed;
  },
});
