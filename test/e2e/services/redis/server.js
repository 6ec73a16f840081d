// One of several chat servers. They pass messages to each other through Redis, which also keeps them.
import { Redis } from 'ioredis';
import { WebSocketServer } from 'ws';

const redis = new Redis('redis://redis:6379');
const subscriber = redis.duplicate();
const server = new WebSocketServer({ port: 3000 });

server.on('connection', (socket) => {
  socket.on('message', async (data) => {
    await redis.rpush('history', String(data));
    await redis.publish('messages', String(data));
  });
});

subscriber.on('message', (_channel, message) => {
  for (const client of server.clients) client.send(message);
});
await subscriber.subscribe('messages');
