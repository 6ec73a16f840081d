// A chat on the pub/sub of Redis Cluster. ioredis chooses the nodes, reconnects, and subscribes again.
import { user } from 'tutti/user';

const { Cluster } = (await import(process.env.VERSION)).default;
const nodes = [1, 2, 3, 4, 5, 6].map((number) => ({ host: `redis${number}`, port: 6379 }));
const connect = () => new Cluster(nodes).on('error', ({ message }) => console.log(message));

const publisher = connect();
user.on('broadcast', ({ room, text }) => {
  publisher.publish(room, text).then(
    () => user.acknowledged(text),
    () => user.unknown(text),
  );
});

// ioredis retransmits a PUBLISH that has no reply.
const seen = new Set();
const subscriber = connect();
subscriber.on('message', (room, text) => {
  if (!seen.has(text)) user.delivered(room, text);
  seen.add(text);
});
while (!(await subscriber.subscribe('general').catch(() => false)));
user.subscribed('general');
