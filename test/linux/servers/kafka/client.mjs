import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel } from 'kafkajs';
import { user } from 'tutti/user';

const kafka = new Kafka({ brokers: ['kafka:9092'], logLevel: logLevel.ERROR });
const topic = 'general';

async function retry(action) {
  for (; ; await sleep(500)) {
    try {
      return await action();
    } catch ({ message }) {
      console.log(message);
    }
  }
}

const producer = kafka.producer();
let sending = retry(() => producer.connect());
user.on('broadcast', ({ text }) => {
  const send = () => producer.send({ topic, messages: [{ value: text }] });
  sending = sending.then(() => retry(send)).then(() => user.accepted(text));
});

const consumer = kafka.consumer({ groupId: hostname() });
await retry(() => consumer.connect());
await retry(() => consumer.subscribe({ topic, fromBeginning: true }));
await consumer.run({ eachMessage: async ({ message }) => user.delivered(topic, message.value.toString()) });
