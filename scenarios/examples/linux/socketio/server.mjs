// One of several Socket.IO servers. An adapter passes each broadcast to the others through Redis.
import * as pubsub from '@socket.io/redis-adapter';
import * as streams from '@socket.io/redis-streams-adapter';
import Redis from 'ioredis';
import { Server } from 'socket.io';

const redis = new Redis({ host: 'redis', maxRetriesPerRequest: null });
const adapter =
  process.env.ADAPTER === 'streams' ? streams.createAdapter(redis) : pubsub.createAdapter(redis, redis.duplicate());
const io = new Server({ adapter });

io.on('connection', (socket) => {
  socket.on('say', (text, done) => {
    io.emit('said', text);
    done();
  });
});
redis.once('ready', () => io.listen(3000));
