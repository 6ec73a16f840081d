/** `channel-servers` as a real cluster, whose database awaits its log. */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'vitest';
import { channelServers } from '../../../src/protocols/channel-servers/index.ts';
import { freePorts } from '../../support/free-ports.ts';
import { newCluster, numbered } from './cluster.ts';

const names = ['db', 'ring', 'web1', 'cs1', 'gw1'];

async function newChannelCluster() {
  let [port = 0] = await freePorts(names.length + 2);
  const address = () => `127.0.0.1:${port++}`;
  const portsOf = (name: string) => ({ address: address(), ...(/^(web|gw)/.test(name) && { websocket: address() }) });
  const keys = {
    protocol: 'channel-servers',
    topology: { gateways: 1, slots: 3, tiers: { web: 1, channel: 1 } },
    nodes: Object.fromEntries(names.map((name) => [name, portsOf(name)])),
  };
  return newCluster(keys, names, channelServers);
}

it('continues the stable value of an older folder in its log, and reads both after a restart', async () => {
  const cluster = await newChannelCluster();
  rmSync(join(cluster.folder, 'data'), { recursive: true });
  cpSync('test/support/fixtures/stored/c9aebca74/channel-cluster', cluster.folder, { recursive: true });
  const database = cluster.spawn('db');
  await cluster.startAll(['ring', 'web1', 'cs1', 'gw1']);
  const ann = await cluster.join('ann', { protocol: channelServers });
  await ann.say('before');
  await database.kill();
  await cluster.start('db');
  await ann.say('after');
  await (await cluster.join('bob', { protocol: channelServers })).hears(...numbered(10), 'before', 'after');
});
