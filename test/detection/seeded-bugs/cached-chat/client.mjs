// Keeps a copy of the room in memory, and uploads it when it joins. That repairs a server that has lost messages.
import { defineClient } from 'tutti/user';
import { connect } from '../chat/link.mjs';

const seen = new Set();

defineClient({
  connect({ lost }) {
    const link = connect('server');
    link.socket.setKeepAlive(true, 5_000);
    link.closed.then(lost);
    return link;
  },
  send: (link, { text }) => link.ask({ type: 'say', text }).then(() => {}),
  async receive(link, { deliver, subscribed, closed }) {
    link.handlers = {
      message({ text }) {
        if (!seen.has(text)) deliver({ text });
        seen.add(text);
      },
    };
    await link.ask({ type: 'join', texts: [...seen] });
    subscribed();
    await closed;
  },
});
