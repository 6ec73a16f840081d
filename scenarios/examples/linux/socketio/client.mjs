// Stands for one person with the chat open. Socket.IO reconnects by itself, and buffers messages meanwhile.
import { io } from 'socket.io-client';
import { defineClient } from 'tutti/user';

defineClient({
  reconnect: false,
  pipeline: true,
  connect: () => io('http://server:3000', { transports: ['websocket'], ackTimeout: 5000, forceNew: true }),
  send: (socket, { text }) => socket.emitWithAck('say', text),
  async receive(socket, { deliver }) {
    socket.on('said', (text) => deliver({ text }).catch(console.log));
  },
});
