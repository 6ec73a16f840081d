import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import zookeeper from 'node-zookeeper-client';
import { user } from 'tutti/user';

const client = zookeeper.createClient('zk:2181');
client.connect();

async function call(method, ...args) {
  for (; ; await sleep(200)) {
    try {
      return await promisify(client[method]).apply(client, args);
    } catch (error) {
      console.log(String(error));
    }
  }
}

const append = (text) => call('create', '/message', Buffer.from(text), zookeeper.CreateMode.PERSISTENT_SEQUENTIAL);
let sending = Promise.resolve();
user.on('broadcast', ({ text }) => {
  sending = sending.then(() => append(text)).then(() => user.acknowledged(text));
});

for (let seen = 0; ; await sleep(300)) {
  const names = (await call('getChildren', '/')).filter((name) => name.startsWith('message')).sort();
  for (const name of names.slice(seen)) user.delivered('general', String(await call('getData', `/${name}`)));
  seen = names.length;
}
