import { MongoClient, Timestamp } from 'mongodb';
import { defineClient } from 'tutti/user';

const options = { w: 'majority', journal: true, socketTimeoutMS: 5000, serverSelectionTimeoutMS: 4000 };
// The oplog of a run never wraps around, so a stream can start at its beginning.
const beginning = { startAtOperationTime: new Timestamp({ t: 1, i: 0 }) };

defineClient({
  connect: () => MongoClient.connect('mongodb://db1,db2,db3/chat?replicaSet=chat', options),
  send: (client, { room, id, text }) =>
    client.db().collection(room).updateOne({ _id: id }, { $setOnInsert: { text } }, { upsert: true }),
  async *receive(client, { room, after }) {
    const inserts = [{ $match: { operationType: 'insert' } }];
    const stream = client
      .db()
      .collection(room)
      .watch(inserts, after ? { resumeAfter: after } : beginning);
    for await (const { _id, fullDocument } of stream) yield { text: fullDocument.text, cursor: _id };
  },
  retry: true,
});
