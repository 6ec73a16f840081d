/** Protocols with promises and timers of their own, on real nodes and in `tutti/client`. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setImmediate as nextTask } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { loadProtocol, simulate } from '../../../src/api/index.ts';
import { realDisk } from '../../../src/cluster/disk.ts';
import { realHost } from '../../../src/cluster/host.ts';
import { format } from '../../../src/contract/bytes/index.ts';
import type { Host, NodeId, Process, Protocol } from '../../../src/contract/index.ts';
import { loadRealProtocol } from '../../../src/search/load/load-protocol.ts';
import type { CommandOptions } from '../../support/command.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { newCluster, numbered, until } from './cluster.ts';

describe('an asynchronous protocol', () => {
  const file = resolve('test/support/fixtures/protocols/awaiting-server.ts');

  async function served(options?: CommandOptions) {
    const protocol = loadRealProtocol(file);
    const cluster = await newCluster({ protocol: file }, ['s1'], protocol);
    const join = (user: string) => cluster.join(user, { protocol });
    return { cluster, server: cluster.spawn('s1', options), join };
  }

  it('passes in simulation', () => {
    const scenario = { topology: { clients: 3 }, workload: { broadcasts: 20 } };
    expect(simulate(scenario, { protocol: loadProtocol(file) })).toMatchObject({ verdict: 'passed', findings: [] });
  });

  it('serves clients, exits although its interval is set, and recovers its files', async () => {
    const { cluster, server, join } = await served();
    const ann = await join('ann');
    await ann.say(...numbered(20));
    await ann.hears(...numbered(20));
    server.child.kill('SIGTERM');
    await until(() => expect(server.child.exitCode).toBe(0));
    cluster.spawn('s1');
    const bob = await join('bob');
    await bob.say('after the restart');
    await bob.hears(...numbered(20), 'after the restart');
  });

  it.each(['throw', 'reject'])('ends its node with the line of the source: %s', async (text) => {
    const { server, join } = await served();
    void (await join('ann')).client.send('general', text);
    const { code, err } = await server.ended;
    const lines = readFileSync(file, 'utf8').split('\n');
    const line = lines.findIndex((each) => each.includes('new RangeError')) + 1;
    expect(err).toContain(`s1 ends after an exception: RangeError: a forbidden word (${file}:${line}:9)`);
    expect(code).toBe(1);
  });

  it('stops its node if it reports a failure after an awaited disk call', async () => {
    const { server, join } = await served({ maxFileBlocks: 1 });
    void (await join('ann')).client.send('general', 'long'.repeat(500));
    await until(() => expect(server.err()).toMatch(/disk is full|continues/));
    expect(server.err()).toContain('the disk is full');
    expect((await server.ended).code).toBe(2);
  });
});

const packets = format.variants({ ping: {} });
type Ping = format.ValueOf<typeof packets>;
const ping: Ping = { kind: 'ping' };

/** Starts jobs in each event, and notes the events that begin before the jobs of the previous event have ended. */
class JobWatcher {
  readonly counts = new Map<string, number>();
  readonly problems = new Set<string>();
  #hasJobs = false;

  event(name: string): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
    if (this.#hasJobs) this.problems.add(`${name} begins before earlier jobs end`);
    this.#hasJobs = true;
    let hasTicked = false;
    process.nextTick(() => {
      hasTicked = true;
    });
    queueMicrotask(async () => {
      if (!hasTicked) this.problems.add(`${name} runs a microtask before a tick`);
      for (let round = 0; round < 3; round++) await new Promise((done) => process.nextTick(done));
      this.#hasJobs = false;
    });
  }
}

it('the jobs of an event end before the next event begins', async () => {
  const watcher = new JobWatcher();
  const storeId = 1;
  const gatewayId = 2;
  const burst = 5;
  const repeat = (action: (nth: number) => void) => {
    for (let nth = 0; nth < burst; nth++) action(nth);
  };
  const sendBurst = (host: Host<Ping>, to: NodeId) => repeat(() => host.send(to, ping));
  const store = (host: Host<Ping>): Process<Ping> => {
    watcher.event('boot');
    repeat(() => host.disk.sync('missing', () => watcher.event('disk')));
    repeat((nth) => host.setTimer(`timer-${nth}`, 0, () => watcher.event('timer')));
    return { receive: () => watcher.event('server to server') };
  };
  const gateway = (host: Host<Ping>): Process<Ping> => ({
    receive(from) {
      watcher.event(from === gatewayId ? 'server to itself' : 'client to server');
      if (from !== gatewayId) for (const to of [storeId, gatewayId, from]) sendBurst(host, to);
    },
  });
  const client = (host: Host<Ping>): Process<Ping> => ({
    receive: () => watcher.event('server to client'),
    perform({ kind }) {
      watcher.event(kind);
      if (kind === 'broadcast') sendBurst(host, gatewayId);
    },
  });
  const protocol: Protocol<Ping> = {
    name: 'bursts',
    summary: 'sends several packets at once',
    codec: format.framed(packets),
    layout: () => [
      { name: 's1', role: 'server', boot: store },
      { name: 'gw1', role: 'gateway', boot: gateway },
      ...['c1', 'c2', 'c3'].map((name) => ({ name, role: 'client' as const, boot: client })),
    ],
  };
  const cluster = await newCluster({}, ['s1', 'gw1'], protocol);
  await cluster.startAll();
  await until(async () => expect(await cluster.metric('gw1', 'unreachable_peers')).toBe(0));

  const { client: ann } = await cluster.join('ann', { protocol });
  repeat(() => void ann.send('general', 'go'));
  const expected = {
    boot: 1,
    disk: burst,
    timer: burst,
    broadcast: burst,
    'client to server': burst ** 2,
    'server to server': burst ** 3,
    'server to itself': burst ** 3,
    'server to client': burst ** 3,
  };
  await until(() => expect(Object.fromEntries(watcher.counts)).toEqual(expected));
  void ann.send('general', 'last');
  ann.close();
  await until(() => expect(watcher.counts.get('disconnect')).toBe(1));
  expect([...watcher.problems]).toEqual([]);
});

describe('a real host', () => {
  function newHost() {
    const calls: string[] = [];
    const stopped = new AbortController();
    const disk = realDisk(temporaryFolder(), (_result, complete) => complete(), stopped.signal);
    const observer = { printed: () => void calls.push('observe') };
    const host = realHost<Ping>({ id: 1, send: () => calls.push('send'), disk, observers: [observer] });
    return { host, calls, stopped };
  }

  it('fires a timer without a delay in the next task, unless it is cleared or replaced', async () => {
    const { host, calls } = newHost();
    for (const name of ['kept', 'cleared', 'replaced']) host.setTimer(name, 0, () => calls.push(name));
    host.clearTimer('cleared');
    host.setTimer('replaced', 0, () => calls.push('replacement'));
    expect(calls).toEqual([]);
    await nextTask();
    expect(calls).toEqual(['kept', 'replacement']);
  });

  it("ignores the protocol's calls after the stop", async () => {
    const { host, calls, stopped } = newHost();
    host.setTimer('earlier', 0, () => calls.push('timer'));
    host.stop();
    stopped.abort();
    host.send(2, ping);
    host.observe.printed('text');
    host.disk.sync('missing', () => calls.push('disk'));
    await nextTask();
    expect(calls).toEqual([]);
  });
});
