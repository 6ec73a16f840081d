/** A line of `known` with `at` accepts one cause, in each command that reads `known`. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { parseReport } from '../../support/json-report.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

interface Bugs {
  /** These tiers keep a message only in memory for 100 ms, although it is acknowledged. */
  readonly forgetful?: readonly string[];
}

/** A message goes from its client to db, which acknowledges it, then to web, and from there to the clients 1 to 3. */
const relay = ({ forgetful = [] }: Bugs) => `
const [web, db] = [4, 5];
const later = (host, tier, { message }, send) =>
  ${JSON.stringify(forgetful)}.includes(tier) ? host.setTimer(message.id, 100_000, send) : send();
const client = (host) => ({
  perform({ kind, message }) {
    if (kind !== 'broadcast') return;
    host.observe.broadcast('general', message.id);
    host.send(db, { kind: 'post', message });
  },
  receive(_, { kind, message }) {
    if (kind === 'ack') host.observe.outcome('general', message.id, 'acknowledged');
    else host.observe.delivered('general', 0, message);
  },
});
const webServer = (host) => ({
  receive: (_, packet) => later(host, 'web', packet, () => [1, 2, 3].forEach((to) => host.send(to, packet))),
});
const dbServer = (host) => ({
  receive(from, { message }) {
    host.send(from, { kind: 'ack', message });
    later(host, 'db', { message }, () => host.send(web, { kind: 'push', message }));
  },
});
const layout = () => [
  ...['c1', 'c2', 'c3'].map((name) => ({ name, role: 'client', boot: client })),
  { name: 'web1', role: 'server', tier: 'web', boot: webServer },
  { name: 'db1', role: 'server', tier: 'db', boot: dbServer },
];
export default { name: 'relay', positions: 'sparse', tiers: { web: { count: 1 }, db: { count: 1 } }, layout };`;

/** Each of three clients sends at 1s. */
const scenarioOf = (faults: string, known = '') => `protocol: ./relay.mjs
name: relay
guarantees: { order: none }
topology: { clients: 3, rooms: 1 }
workload: { broadcasts: 0 }
operations: [${['c1', 'c2', 'c3'].map((name) => `{ at: 1s, broadcast: general, client: ${name} }`)}]
faults: [${faults}]
known: [${known}]
`;

const crash = (tier: string, at = '1050ms') => `{ at: ${at}, crash: ${tier}, restart: 100ms }`;
const lostAt = (tiers: string) => `{ finding: lost, after: any, at: [${tiers}], reason: later }`;

function project(bugs: Bugs, scenario: string) {
  const folder = temporaryFolder({ '.git/HEAD': '', 'relay.mjs': relay(bugs), 'tutti.yaml': scenario });
  const read = (file: string) => readFileSync(join(folder, file), 'utf8');
  const command = (...words: string[]) => tuttiIn(folder, words);
  const failures = () =>
    readdirSync(join(folder, 'failures'))
      .filter((name) => name.endsWith('.json'))
      .map((name) => `failures/${name}`);
  return {
    command,
    read,
    failures,
    write: (file: string, text: string) => writeFileSync(join(folder, file), text),
    explore: (...words: string[]) => command('explore', '--seeds', '2', '--workers', '0', ...words),
    accept: () => command('accept', ...failures(), '--reason', 'later'),
    known: () => parse(read('tutti.yaml')).known,
  };
}

it.each([
  { faults: crash('db'), at: ['db'] },
  { faults: `${crash('db')}, { at: 2s, pause: web, for: 10ms }`, at: ['db', 'web'] },
  { faults: '{ at: 1050ms, partition: { isolate: db }, for: 200ms }', at: ['db'] },
  { faults: '{ at: 1050ms, partition: { from: db, to: web }, for: 200ms }', at: ['db', 'web'] },
])('accept names the tiers that $faults hits, and the same search then passes', async ({ faults, at }) => {
  const { explore, accept, known, command } = project({ forgetful: ['db'] }, scenarioOf(faults));
  expect((await explore()).code).toBe(1);
  await accept();
  expect(known()).toMatchObject([{ finding: 'lost', at }]);
  expect(await explore()).toMatchObject({ code: 0, out: expect.stringContaining(`at ${at.join(', ')}, in 2 seeds`) });
  expect((await command('replay', '--workers', '0')).out).toContain('no open failures, 1 accepted');
  expect((await accept()).out).toContain('accepts this finding already');
});

it('a loss at another tier gets an entry, which says how it differs from the line', async () => {
  const { explore, write } = project({ forgetful: ['db', 'web'] }, scenarioOf(crash('db'), lostAt('db')));
  expect((await explore()).code).toBe(0);
  write('tutti.yaml', scenarioOf(crash('web', '1150ms'), lostAt('db')));
  const { code, out } = await explore();
  expect([code, out]).toEqual([
    1,
    expect.stringContaining('lost after crashes at web, but `known` accepts it only at db'),
  ]);
  const [scenario] = parseReport((await explore('--json')).out).scenarios;
  expect(scenario?.known).toMatchObject([{ at: ['db'], seeds: [], isStale: false }]);
});

it('an open failure is not shrunk to an accepted one', async () => {
  const faults = `${crash('web', '500ms')}, ${crash('db')}`;
  const { explore, read, failures, command } = project({ forgetful: ['db'] }, scenarioOf(faults, lostAt('db')));
  expect((await explore()).code).toBe(1);
  const { finding, counterexample } = JSON.parse(read(failures()[0]!));
  expect([finding.hits, counterexample.isMinimal]).toEqual([[['db'], ['web']], true]);
  expect((await command('replay', '--workers', '0')).code).toBe(1);
});

it('a misspelled tier is an error with its place and the nearest name', async () => {
  const { explore } = project({}, scenarioOf(crash('db'), lostAt('db, wbe')));
  expect(await explore()).toMatchObject({
    code: 2,
    err: expect.stringMatching(/tutti.yaml:8:\d+: .*did you mean "web"/),
  });
});

it('accepting converges in random runs, whose shrunk failures have fewer faults than the original ones', async () => {
  const scenario = 'protocol: newsfeed\nguarantees: { order: none }\nchaos: everything\n';
  const { command, accept, known } = project({}, scenario);
  const explore = () => command('explore', '--test', 'random', '--seeds', '10', '--workers', '0');
  let rounds = 0;
  for (; (await explore()).code === 1; rounds++) {
    expect((await accept()).out).toContain('has a new known finding');
    expect((await command('replay', '--workers', '0')).out).toContain('no open failures');
  }
  expect([rounds > 0, (await explore()).code]).toEqual([true, 0]);
  expect(known().filter(({ at }: { at?: unknown }) => at !== undefined)).not.toEqual([]);
});
