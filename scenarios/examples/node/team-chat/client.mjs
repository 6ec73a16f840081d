// Connects the chat's SDK to tutti. No other file of the chat knows tutti.
import { defineClient, Rejected } from 'tutti/user';
import { Chat, Forbidden } from './sdk.mjs';

const url = 'http://server:3000';

function reject(error) {
  throw error instanceof Forbidden ? new Rejected(error.message) : error;
}

defineClient({
  async setup({ names, rooms }) {
    const guest = new Chat({ url });
    const tokens = {};
    for (const name of names) tokens[name] = await guest.register(name);
    const owner = new Chat({ url, token: tokens[names[0]] });
    for (const room of rooms) await owner.createRoom(room, names);
    return { tokens };
  },
  connect: ({ name, device, setup }) => new Chat({ url, name, device, token: setup.tokens[name] }),
  reconnect: false,
  send: (chat, { room, id, text }) => chat.send(room, id, text).catch(reject),
  edit: (chat, { room, id, text }) => chat.edit(room, id, text).catch(reject),
  delete: (chat, { room, id }) => chat.delete(room, id).catch(reject),
  kick: (chat, { room, name }) => chat.removeMember(room, name).catch(reject),
  async receive(chat, { room, deliver, closed }) {
    const store = chat.open(room);
    const report = () => {
      const list = store.visible().map(({ text, isPending }) => ({ text, pending: isPending }));
      deliver({ list, fromStart: store.oldest === 1, state: { unread: store.unread() } });
    };
    store.on('change', report);
    report();
    await closed;
  },
});
