import { MongoClient } from 'mongodb';

const members = ['db1', 'db2', 'db3'].map((host, _id) => ({ _id, host }));
const first = new MongoClient('mongodb://db1/?directConnection=true');
await first.db('admin').command({ replSetInitiate: { _id: 'chat', members } });
await first.close();

const all = new MongoClient('mongodb://db1,db2,db3/chat?replicaSet=chat&w=majority');
await all.db().createCollection('general');
await all.close();
