/** Ports, TLS, commands of operators, and other protocols than `raft-chat`. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { createServer } from 'node:net';
import { join, resolve } from 'node:path';
import tls from 'node:tls';
import { expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';
import { adminListener } from '../../../src/cluster/admin.ts';
import { subprotocol } from '../../../src/cluster/client/login.ts';
import type { Monitor } from '../../../src/cluster/monitor.ts';
import type { Protocol } from '../../../src/contract/index.ts';
import { chatServer } from '../../../src/protocols/chat-server/index.ts';
import { raftChat } from '../../../src/protocols/raft-chat/index.ts';
import { opensslPath } from '../../support/executables.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { newCluster, secret, spawnTutti, tokenOf, until } from './cluster.ts';

it.each(['address', 'websocket', 'admin'] as const)('a taken port of %s is an error with its line', async (key) => {
  const cluster = await newCluster();
  const { host, port } = cluster.node('gw1')[key]!;
  const other = createServer().listen(port, host);
  onTestFinished(() => void other.close());
  await once(other, 'listening');
  await expect(cluster.start('gw1')).rejects.toThrow(
    new RegExp(`yaml:\\d+:\\d+: the port of ${host}:${port} is taken`),
  );
});

it('a node with another secret stays outside, and is not healthy', async () => {
  const cluster = await newCluster();
  await cluster.startAll(['s1r1', 's1r2']);
  await cluster.start('s1r3', {}, { ...cluster.config, secret: 'other' });
  await cluster.logs('s1r3 closed a connection with 127.0.0.1: it has another secret');
  await until(async () => expect((await cluster.admin('s1r1', '/health')).status).toBe(200));
  expect((await cluster.admin('s1r3', '/health')).status).toBe(503);
});

it('the admin port refuses a Host that DNS rebinding would send', async () => {
  const cluster = await newCluster();
  const node = cluster.node('s1r1');
  Object.assign(node, { address: { ...node.address, host: 'A.example.org' } });
  await cluster.start('s1r1', { bind: '127.0.0.1', isInsecure: true });
  const statusFor = async (host: string) => {
    const [response] = await once(http.get({ ...node.admin, path: '/metrics', headers: { host } }), 'response');
    return response.resume().statusCode;
  };
  for (const host of ['127.0.0.1:80', '10.0.0.1', '[::1]:80', 'LocalHost:80', 'a.example.org:80'])
    expect(await statusFor(host), host).toBe(200);
  for (const host of ['evil.example.org:80', '127.0.0.1.example.org', 'localhost.example.org', 'localhost:80@evil'])
    expect(await statusFor(host), host).toBe(403);
});

it.each([
  { origins: undefined, origin: 'https://evil.example.org', answer: 'open' },
  { origins: ['https://example.org'], origin: 'https://example.org', answer: 'open' },
  { origins: ['https://example.org'], origin: 'https://example.org:8443', answer: '403' },
  { origins: [], origin: 'null', answer: '403' },
  { origins: [], origin: undefined, answer: 'open' },
])('with origins $origins, a WebSocket from $origin is $answer', async ({ origins, origin, answer }) => {
  const cluster = await newCluster({ origins });
  await cluster.start('gw1');
  const socket = new WebSocket(cluster.url, subprotocol, { origin });
  onTestFinished(() => socket.terminate());
  const result = await once(socket, 'open').then(() => 'open', String);
  expect(result).toContain(answer);
});

it('an operator replaces a replica by a spare', async () => {
  const cluster = await newCluster({ settings: { spares: 1 } }, ['s1r1', 's1r2', 's1r3', 's1r4', 'gw1']);
  const [stopFirst, , stopThird] = await cluster.startAll();
  const post = async (name: string, command: string, key = secret) =>
    (await cluster.admin(name, `/commands/${command}`, { method: 'POST', headers: { authorization: `Bearer ${key}` } }))
      .status;
  const ann = await cluster.join('ann');
  await ann.say('before');
  await stopThird?.();
  expect(await post('s1r2', 'voters?replicas=1', tokenOf('ann'))).toBe(401);
  expect(await post('s1r2', 'explode')).toBe(404);
  for (const wrong of ['', 'replicas=', 'replicas=s1r4', 'replicas=1+2+5', 'replicas=1+2+2'])
    expect(await post('s1r2', `voters?${wrong}`), wrong).toBe(400);
  for (const wrong of ['move?room=general&to=2', 'delete?room=generl']) expect(await post('gw1', wrong)).toBe(400);
  expect(await post('s1r2', 'voters?replicas=1+2+4')).toBe(202);
  await cluster.logs('has changed the voters');
  await ann.say('between');
  await stopFirst?.();
  await ann.say('after');
  await (await cluster.join('bob')).hears('before', 'between', 'after');
});

it('an argument of a command has the type that the protocol declares', async () => {
  const { config, node, admin } = await newCluster();
  const [self, perform] = [node('gw1'), vi.fn()];
  const listener = adminListener({ cluster: config, self, monitor: {} as Monitor, unreachable: () => [], perform });
  await listener.listen(self.admin!.host, self.admin!.port, () => undefined);
  onTestFinished(() => listener.close());
  for (const command of ['create?room=007', 'move?room=general&to=1'])
    await admin('gw1', `/commands/${command}`, { method: 'POST', headers: { authorization: `Bearer ${secret}` } });
  expect(perform.mock.calls.map(([each]) => each.arguments)).toEqual([{ room: '007' }, { room: 'general', to: 1 }]);
});

it.skipIf(opensslPath === undefined)('all ports use TLS (skipped without openssl)', async () => {
  const cwd = temporaryFolder();
  const request = 'req -x509 -newkey ed25519 -nodes -keyout key -out cert -subj /CN=test';
  execFileSync(opensslPath!, [...request.split(' '), '-addext', 'subjectAltName=IP:127.0.0.1'], { cwd, stdio: 'pipe' });
  const cert = join(cwd, 'cert');
  const cluster = await newCluster({ tls: { cert, key: join(cwd, 'key'), ca: cert } });
  const { config, url } = cluster;
  await cluster.startAll(['s1r1', 's1r2', 'gw1']);
  await cluster.start('s1r3', {}, { ...config, tls: { ...config.tls!, ca: undefined } });
  await cluster.logs('s1r3 cannot reach s1r1: self-signed certificate');
  const environment = { TUTTI_TOKEN: tokenOf('ann'), NODE_EXTRA_CA_CERTS: cert };
  const chat = spawnTutti(cwd, ['cluster', 'chat', '--url', url], { environment });
  chat.child.stdin.end('private\n');
  expect(await chat.ended).toMatchObject({ code: 0, out: 'general#1 ann: private\n' });
  const { address, websocket, admin } = cluster.node('gw1');
  const ca = config.tls?.ca;
  for (const port of [address, websocket, admin]) {
    await expect(fetch(`http://${port?.text}/health`)).rejects.toThrow();
    const socket = tls.connect({ ...port, ca });
    await once(socket, 'secureConnect');
    socket.destroy();
  }
  const [response] = await once(https.get({ ...admin, ca, path: '/metrics' }), 'response');
  expect(response.resume().statusCode).toBe(200);
});

it.each(['chat-server', './own.ts'])('the protocol %s runs, and survives a kill', async (name) => {
  const protocol: Protocol = chatServer;
  const cluster = await newCluster({ protocol: name, settings: {} }, ['chat1'], protocol);
  const source = JSON.stringify(resolve('dist/protocols/chat-server/index.js'));
  writeFileSync(join(cluster.folder, 'own.ts'), `export { chatServer as default } from ${source};`);
  const server = cluster.spawn('chat1');
  await until(() => expect(server.err()).toContain('runs as process'));
  await expect(cluster.join('eve')).rejects.toThrow('the cluster runs chat-server');
  const ann = await cluster.join('ann', { protocol });
  await ann.say('before');
  await server.kill();
  await cluster.start('chat1');
  await ann.say('after');
  await ann.hears('before', 'after');
  await (await cluster.join('bob', { protocol, after: { general: 1 } })).hears('after');
  expect(server.err()).toContain('chat-server has no admits');
});

it('a protocol that throws while it checks a packet costs only the connection', async () => {
  const cluster = await newCluster({}, undefined, { ...raftChat, admits: () => expect.unreachable('bug') });
  await cluster.start('gw1');
  const statuses: string[] = [];
  await cluster.join('ann', { onStatus: (status) => statuses.push(status) });
  await until(() => expect(statuses).toEqual(['closed']));
  await cluster.logs('admits() threw an error');
});
