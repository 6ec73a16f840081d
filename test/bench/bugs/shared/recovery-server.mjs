// A chat with the connection state recovery of Socket.IO, over a Redis stream. If recovery fails, the client loads the
// messages that it has missed from the log.
import { randomUUID } from 'node:crypto';
import { append, messages } from './log.mjs';

export function serve({ Server, Redis, createAdapter }) {
  const redis = new Redis({ host: 'redis', maxRetriesPerRequest: null });
  redis.on('error', (error) => console.error(error.message));

  // A crash may come between the log and the stream. With a new stream, no session of an earlier process recovers.
  const adapter = createAdapter(redis, { streamName: randomUUID() });
  const io = new Server({ adapter, connectionStateRecovery: {}, pingInterval: 5000, pingTimeout: 5000 });

  io.on('connection', (socket) => {
    socket.on('history', (seen, done) => done(messages.slice(seen)));
    socket.on('say', (message, done) => {
      if (append(message)) io.emit('said', { ...message, position: messages.length });
      done();
    });
  });
  redis.once('ready', () => io.listen(3000));
}
