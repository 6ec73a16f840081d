import { on } from 'node:events';
import { defineClient } from 'tutti/user';
import WebSocket from 'ws';

defineClient({
  async send(_, { room, id, text, signal }) {
    const body = JSON.stringify({ id, text });
    const response = await fetch(`http://server:8787/${room}`, { method: 'POST', body, signal });
    if (!response.ok) throw new Error(`status ${response.status}: ${await response.text()}`);
  },
  async *receive(_, { room, after = 0, signal }) {
    const socket = new WebSocket(`ws://server:8787/${room}?after=${after}`, { handshakeTimeout: 10_000 });
    // Without keep-alive, an idle client never notices a dead server.
    socket.on('upgrade', (response) => response.socket.setKeepAlive(true, 5000));
    try {
      for await (const [data] of on(socket, 'message', { close: ['close'], signal })) {
        const { text, position } = JSON.parse(data);
        yield { text, cursor: position };
      }
      throw new Error('the socket is closed');
    } finally {
      socket.on('error', () => {}).terminate();
    }
  },
  retry: true,
});
