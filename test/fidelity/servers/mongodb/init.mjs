import { setTimeout as sleep } from 'node:timers/promises';
import { MongoClient } from 'mongodb';

const client = new MongoClient('mongodb://db/?directConnection=true');
const admin = client.db('admin');
const writeConcernMajorityJournalDefault = process.env.JOURNAL !== 'no';
const members = [{ _id: 0, host: 'db' }];
await admin.command({ replSetInitiate: { _id: 'chat', members, writeConcernMajorityJournalDefault } });
while (!(await admin.command({ hello: 1 })).isWritablePrimary) await sleep(100);
await client.close();
