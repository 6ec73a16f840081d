// Follows a room with STOMP.js. As in a browser, an uncaught error is logged, and the program goes on.
import { createRequire } from 'node:module';
import { defineClient } from 'tutti/user';
import { post } from '../shared/json-http.mjs';

const { Client } = createRequire(import.meta.url)(process.env.VERSION);

process.on('uncaughtException', console.error);

defineClient({
  retry: true,
  send: (_connection, { room, text }) => post('http://server:3000/say', { room, text }),
  async receive(_connection, { room, after = 0, subscribed, deliver, closed }) {
    const stomp = new Client({
      brokerURL: 'ws://server:3000',
      connectionTimeout: 5000,
      discardWebsocketOnCommFailure: true,
      heartbeatIncoming: 5000,
      heartbeatOutgoing: 0,
      reconnectDelay: 0,
    });
    stomp.onConnect = () => {
      const show = ({ body, headers }) => deliver({ text: JSON.parse(body), cursor: Number(headers['message-id']) });
      stomp.watchForReceipt(room, subscribed);
      stomp.subscribe(room, show, { after: String(after), receipt: room });
    };
    const ended = new Promise((resolve) => {
      stomp.onWebSocketClose = resolve;
    });
    stomp.activate();
    await Promise.race([ended, closed]);
    stomp.deactivate();
  },
});
