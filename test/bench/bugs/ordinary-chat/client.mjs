/** One user of the chat. The SDK handles reconnects and retries. */
import { defineClient } from 'tutti/user';
import { Chat } from './sdk.mjs';

defineClient({
  reconnect: false,
  pipeline: true,
  connect: () => new Chat('ws://server:3000'),
  send: (chat, { room, id, text }) => chat.send(room, id, text),
  async receive(chat, { room, after, deliver, subscribed, closed }) {
    const onMessage = ({ seq, text }) => deliver({ text, cursor: seq });
    chat.subscribe(room, { after, onMessage, onSubscribed: subscribed });
    await closed;
  },
});
