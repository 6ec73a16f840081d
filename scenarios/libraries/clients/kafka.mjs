// A client for Kafka. Each room is a topic with one partition and the broker's default replication factor. Producers
// wait for all in-sync replicas. SERVER is a list of URLs such as kafka://user:password@kafka1:9092,kafka://kafka2:9092.
//
// Guarantees: { delivery: at-least-once }
// Kafka leaves durability to its replicas. A single broker survives a crash, but a power loss only with
// `log.flush.interval.messages=1`.
import { randomUUID } from 'node:crypto';
import { Kafka, logLevel } from 'kafkajs';
import { defineClient } from 'tutti/user';

const urls = process.env.SERVER.split(',').map((url) => new URL(url));
const [username, password] = [urls[0].username, urls[0].password].map(decodeURIComponent);
const sasl = username ? { mechanism: 'plain', username, password } : undefined;
const kafka = new Kafka({ brokers: urls.map(({ host }) => host), sasl, connectionTimeout: 5000, logLevel: logLevel.ERROR });

defineClient({
  async connect({ rooms, signal, lost }) {
    const [admin, producer] = [kafka.admin(), kafka.producer()];
    signal.addEventListener('abort', () => Promise.allSettled([admin.disconnect(), producer.disconnect()]));
    await Promise.all([admin.connect(), producer.connect()]);
    await admin.createTopics({ topics: rooms.map((room) => ({ topic: `tutti-${room}`, numPartitions: 1 })) });
    return { producer, lost, close: () => producer.disconnect() };
  },
  send: ({ producer }, { room, text }) => producer.send({ topic: `tutti-${room}`, acks: -1, messages: [{ value: text }] }),
  async receive({ lost }, { room, after = -1, closed, deliver }) {
    // A new group does not wait for the session of a dead member to expire.
    const consumer = kafka.consumer({ groupId: `tutti-${randomUUID()}`, retry: { restartOnFailure: async () => false } });
    consumer.on(consumer.events.CRASH, ({ payload }) => lost(payload.error));
    const eachMessage = async ({ message: { value, offset } }) => {
      if (Number(offset) > after) await deliver({ text: String(value), cursor: Number(offset) });
    };
    try {
      await consumer.subscribe({ topic: `tutti-${room}`, fromBeginning: true });
      await consumer.run({ autoCommit: false, eachMessage });
      await closed;
    } finally {
      await consumer.disconnect();
    }
  },
  retry: true,
  timeoutMs: 15_000,
});
