// A client for MongoDB, alone or as a replica set. Each room is a collection, which readers poll by position.
// SERVER is a URL such as mongodb://user:password@db1,db2,db3/app?replicaSet=rs0.
//
// Guarantees: the default, which is exactly once, in total order, persisted.
// A replica set keeps them under all classes of faults, unless `writeConcernMajorityJournalDefault` is false. A
// standalone server shows a write before it is durable, so after a crash a reader may have seen a lost message.
import { setTimeout as sleep } from 'node:timers/promises';
import { MongoClient } from 'mongodb';
import { defineClient } from 'tutti/user';

const options = { w: 'majority', readConcernLevel: 'majority', socketTimeoutMS: 5000, serverSelectionTimeoutMS: 4000 };
const messagesOf = (client, room) => client.db().collection(`tutti-${room}`);

defineClient({
  connect: () => MongoClient.connect(process.env.SERVER, options),
  // `_id` is the position. Of two senders that take the same one, the second gets a duplicate key and tries the next.
  async send(client, { room, id, text }) {
    const messages = messagesOf(client, room);
    for (;;) {
      const last = await messages.findOne({}, { sort: { _id: -1 }, projection: { _id: 1 } });
      try {
        return await messages.updateOne({ id }, { $setOnInsert: { _id: (last?._id ?? 0) + 1, text } }, { upsert: true });
      } catch (error) {
        if (error.code !== 11000) throw error;
      }
    }
  },
  async *receive(client, { room, after = 0 }) {
    for (;;) {
      const page = await messagesOf(client, room).find({ _id: { $gt: after } }).sort({ _id: 1 }).limit(20).toArray();
      for (const { _id, text } of page) yield { text, position: _id, cursor: (after = _id) };
      if (page.length === 0) await sleep(200);
    }
  },
  retry: true,
});
