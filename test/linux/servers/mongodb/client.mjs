import { setTimeout as sleep } from 'node:timers/promises';
import { MongoClient, Timestamp } from 'mongodb';
import { user } from 'tutti/user';

// Without the timeout, a change stream would notice a power loss only through TCP keepalive.
const url = 'mongodb://db/?replicaSet=chat&w=majority&socketTimeoutMS=3000';
const messages = new MongoClient(url).db('chat').collection('messages');

async function retry(action) {
  for (;;) {
    try {
      return await action();
    } catch ({ message }) {
      console.log(message);
      await sleep(200);
    }
  }
}

let queue = Promise.resolve();
user.on('broadcast', ({ room, text }) => {
  queue = queue.then(async () => {
    await retry(() => messages.updateOne({ _id: text }, { $setOnInsert: { room } }, { upsert: true }));
    user.accepted(text);
  });
});

let start = { startAtOperationTime: new Timestamp({ t: 1, i: 0 }) };
await retry(async () => {
  for await (const { _id, fullDocument } of messages.watch([{ $match: { operationType: 'insert' } }], start)) {
    start = { resumeAfter: _id };
    user.delivered(fullDocument.room, fullDocument._id);
  }
});
