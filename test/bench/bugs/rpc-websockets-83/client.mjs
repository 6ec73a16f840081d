// Calls the server with rpc-websockets, and routes each notification by the id of its subscription.
import { defineClient } from 'tutti/user';

const { Client } = (await import(process.env.VERSION)).default;

defineClient({
  retry: true,
  async connect({ lost, signal }) {
    const rpc = new Client('ws://server:3000', { reconnect: false });
    const handlers = new Map();
    const silence = setTimeout(() => lost('no heartbeat'), 12_000);
    signal.addEventListener('abort', () => {
      clearTimeout(silence);
      rpc.socket?.terminate();
    });
    rpc.on('heartbeat', () => silence.refresh());
    rpc.on('said', ({ id, entry }) => handlers.get(id)?.(entry));
    await new Promise((resolve, reject) => rpc.on('open', resolve).on('error', reject));
    rpc.on('close', lost);
    return { rpc, handlers, close() {} };
  },
  send: ({ rpc }, { room, text }) => rpc.call('say', { room, text }),
  async receive({ rpc, handlers }, { room, after = 0, subscribed, deliver, closed }) {
    const show = ({ text, position }) => deliver({ text, cursor: position });
    const { id, history } = await rpc.call('subscribe', { room, after });
    handlers.set(id, show);
    subscribed();
    history.forEach(show);
    await closed;
  },
});
