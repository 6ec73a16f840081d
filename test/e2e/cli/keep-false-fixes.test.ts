/** Edits that hide a finding from the search, and are no fix. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { chatCheckout, chatSource, syncs } from '../../support/gate.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** Finds the first failure of a protocol. */
async function failureOf(protocol: string, scenario: string, ...options: string[]) {
  const folder = temporaryFolder({
    'protocol.mjs': `import { defineProtocol, withStableStorage } from 'tutti/contract';\nexport default defineProtocol({${protocol}});`,
    'tutti.yaml': `protocol: ./protocol.mjs\n${scenario}\n`,
  });
  const explore = () => tuttiIn(folder, ['explore', '-n', '10', '-w', '0', '--stop-on-first', ...options]);
  expect((await explore()).code).toBe(1);
  const file = join('failures', readdirSync(join(folder, 'failures')).find((name) => name.endsWith('.json'))!);
  return {
    explore,
    folder,
    file,
    edit(name: string, before: string, after: string) {
      const text = readFileSync(join(folder, name), 'utf8');
      expect(text).toContain(before);
      writeFileSync(join(folder, name), text.replace(before, after));
    },
    async keep() {
      const [result] = JSON.parse((await tuttiIn(folder, ['keep', file, '--json'])).out).files;
      expect(existsSync(join(folder, 'regressions'))).toBe(result.exitCode === 0);
      return result;
    },
  };
}

const burst = 'topology: { clients: 3, rooms: 1 }\nworkload: { broadcasts: 10, every: 100us }';
const notFixed = { exitCode: 1, hasRecordedFinding: true };

describe('the recorded case still fails', () => {
  const flood = (claims: string, receive = 'host.deliver(message)') => `
    name: 'flood', ${claims},
    peer: (host) => ({
      broadcast: (message) => host.peers.forEach((peer) => host.send(peer, { kind: 'data', message })),
      receive: (_from, { message }) => ${receive},
    })`;
  const ordered = "model: { links: 'reliable', failures: 'none' }, guarantees: { order: 'total', persisted: false }";
  const lossy = "model: { links: 'fair-loss', failures: 'none' }, guarantees: { order: 'none', persisted: false }";

  it.each([
    ['protocol.mjs', "order: 'total'", "order: 'none'"],
    ['tutti.yaml', 'workload:', 'guarantees: { order: none }\nworkload:'],
  ])('after a weaker guarantee in %s', async (name, before, after) => {
    const { edit, explore, keep } = await failureOf(flood(ordered), burst);
    edit(name, before, after);
    expect((await explore()).code).toBe(0);
    expect(await keep()).toMatchObject(notFixed);
  });

  it.each(['rooms: { general: { members: [c1] } }', 'rooms: 1, members: 1', 'rooms: [other]'])(
    'after the edit %s',
    async (rooms) => {
      const skipsC3 = flood(lossy, 'host.others.every((other) => other < host.id) || host.deliver(message)');
      const { edit, folder, file, keep } = await failureOf(skipsC3, burst);
      edit('tutti.yaml', 'rooms: 1', rooms);
      expect(await keep()).toMatchObject(notFixed);
      expect((await tuttiIn(folder, ['replay', file])).out).toMatch(/Not used +the edit of topology\.(rooms|members)/);
      expect((await tuttiIn(folder, ['replay', file, '--set', 'topology.members=1'])).code).toBe(2);
    },
  );

  it('so another protocol that passes is not kept', async () => {
    const { folder, file } = await failureOf(flood(ordered), burst);
    const result = await tuttiIn(folder, ['keep', file, '--protocol', 'raft-chat']);
    expect(result).toMatchObject({ code: 2, err: expect.stringContaining('nothing is kept') });
  });

  it("after a milder model in the protocol's file", async () => {
    const { edit, keep } = await failureOf(flood(lossy), 'chaos: [network]');
    edit('protocol.mjs', 'fair-loss', 'reliable');
    expect(await keep()).toMatchObject(notFixed);
  });

  it('after a kinder network in the scenario', async () => {
    const { edit, explore, keep } = await failureOf(flood(lossy), `${burst}\nnetwork: { loss: 20% }`);
    edit('tutti.yaml', '20%', '0%');
    expect((await explore()).code).toBe(0);
    expect(await keep()).toMatchObject(notFixed);
  });
});

it('a regression is kept only if the scenario has the value of --set', async () => {
  const twice = `
    name: 'twice',
    model: { links: 'reliable', failures: 'none' }, guarantees: { order: 'none', persisted: false },
    peer: (host) => ({
      broadcast: (message) => host.peers.forEach((peer) => host.send(peer, { kind: 'data', message })),
      receive(_from, { message }) {
        host.deliver(message);
        if (host.peers.length > 3) host.deliver(message);
      },
    })`;
  const set = ['--set', 'topology.clients=4'];
  const { edit, folder, file } = await failureOf(twice, burst, ...set, '--set', 'network.latency=wan');
  expect((await tuttiIn(folder, ['replay', file, ...set])).out).not.toContain('Not used');

  edit('protocol.mjs', 'host.peers.length > 3', 'false');
  const keep = () => tuttiIn(folder, ['keep', file, ...set]);
  expect(await keep()).toMatchObject({ code: 2, err: expect.stringContaining('nothing is kept') });
  expect(existsSync(join(folder, 'regressions'))).toBe(false);
  edit('tutti.yaml', 'clients: 3', 'clients: 4');
  expect((await keep()).code).toBe(0);
});

it('a protocol that no longer reports its leaders is not fixed', async () => {
  const allLead = `
    name: 'all-lead', observes: ['becameLeader'],
    model: { links: 'reliable', failures: 'none' }, guarantees: { order: 'none', persisted: false },
    peer: (host) => ({
      broadcast(message) {
        host.observe.becameLeader(1, 1);
        host.peers.forEach((peer) => host.send(peer, { kind: 'data', message }));
      },
      receive: (_from, { message }) => host.deliver(message),
    })`;
  const { edit, explore, keep } = await failureOf(allLead, burst);
  edit('protocol.mjs', "observes: ['becameLeader'],", '');
  edit('protocol.mjs', 'host.observe.becameLeader(1, 1);', '');
  expect((await explore()).code).toBe(0);
  const questions = [{ reason: expect.stringContaining('no longer observes becameLeader') }];
  expect(await keep()).toMatchObject({ exitCode: 3, questions });
});

it('a protocol that hides its late copies is not fixed', async () => {
  const storesLater = `
    name: 'stores-later', guarantees: { order: 'none' }, model: { links: 'reliable' },
    peer: (host) => withStableStorage(host, [], ({ retrieved: log, store }) => ({
      broadcast: (message) => host.peers.forEach((peer) => host.send(peer, { kind: 'data', message })),
      receive(_from, { message }) {
        log.push(message.bytes);
        store(log);
        host.deliver(message);
      },
    }))`;
  const { edit, keep } = await failureOf(storesLater, burst);
  edit('protocol.mjs', 'message.bytes', 'message.bytes.toReversed()');
  const questions = [{ reason: expect.stringContaining('no longer lets tutti check durability') }];
  expect(await keep()).toMatchObject({ exitCode: 3, questions });
});

describe('a server that has never synced', () => {
  async function keepWith(sync: string, ...options: string[]) {
    const folder = chatCheckout(syncs.never);
    await tuttiIn(folder, ['explore', '-n', '10', '-w', '0', '--stop-on-first', '--no-shrink']);
    writeFileSync(join(folder, 'chat.mjs'), chatSource(sync));
    return tuttiIn(folder, ['keep', 'failures/chat-lost-power-loss.json', ...options]);
  }

  // The recorded power loss comes when each of these has synced all six messages.
  it.each([
    syncs.after(500_000),
    syncs.after(100),
    syncs.every(2),
    syncs.every(3),
    // Only a sync that follows another one within 20 ms is skipped.
    `const isEarly = host.monotonicUs() - (disk.syncedUs ?? -1e6) < 20_000;
    if (isEarly) done(); else { disk.syncedUs = host.monotonicUs(); sync(done); }`,
    // The message of the finding is the first one, so only its neighbour is at risk.
    'if (count === 1 || count === 6) sync(done); else done();',
  ])('fails with %s', async (sync) => {
    const [result] = JSON.parse((await keepWith(sync, '--json')).out).files;
    expect(result).toMatchObject(notFixed);
    expect(result.variations.at(-1).change).toMatch(/^power-loss-chat1 /);
  });

  it('passes if it syncs first, and the verdict says how far the runs went', async () => {
    const { code, out } = await keepWith(syncs.first);
    expect([code, out]).toEqual([
      0,
      expect.stringMatching(/passes \d+ variations, with up to 3 times the messages\n$/),
    ]);
    expect(out).not.toContain('fixed');
  });
});

describe('a bug that the adversary has found', () => {
  /** A master numbers the messages. A peer drops those that are too far ahead. */
  const master = `
    name: 'master',
    model: { links: 'reliable', failures: 'none' },
    guarantees: { order: 'total', persisted: false },
    tiers: { master: { count: 1, boot(host) {
      let number = 0;
      return { receive(_from, { message }) {
        for (const peer of host.peers) host.send(peer, { kind: 'ordered', number, message });
        number++;
      } };
    } } },
    peer(host) {
      const early = new Map();
      let next = 0;
      return {
        broadcast: (message) => host.send(host.tiers.master[0], { kind: 'submit', message }),
        receive(_from, { number, message }) {
          if (number - next <= 2) early.set(number, message);
          while (early.has(next)) host.deliver(early.get(next++));
        },
      };
    }`;
  const attack = `topology: { clients: 2, rooms: 1 }
workload: { broadcasts: 8, every: 100ms }
faults: [{ when: adversary, grey: chosen, loss: 0%, delay: 0s..3s, for: 3s }]`;

  it('is not fixed by a raised limit, but by its removal', async () => {
    const { edit, keep } = await failureOf(master, attack);
    edit('protocol.mjs', '<= 2', '<= 8');
    const raised = await keep();
    expect(raised).toMatchObject(notFixed);
    expect(raised.variations.at(-1).change).toBe('10 times the message counts and durations');

    edit('protocol.mjs', 'if (number - next <= 8)', '');
    const { exitCode, variations, bounds } = await keep();
    expect([exitCode, bounds.factor]).toEqual([0, 10]);
    for (const change of [/during the delivery/, /^a new attack of/, /^a new attack with 10 times/])
      expect(variations).toContainEqual({ change: expect.stringMatching(change), verdict: 'passed' });
  });
});
