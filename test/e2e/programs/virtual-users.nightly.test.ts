/** Many users in one process. `test/e2e/programs/client-libraries.nightly.test.ts` runs them in each language. */

import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { replay, shrink, simulate } from '../../../src/api/index.ts';
import { tutti } from '../../support/command.ts';
import { chatProgram, outcomeOf } from '../../support/fixture-chat.ts';
import { reportOf, scenarioOf } from '../../support/json-report.ts';
import { inRotation } from '../../support/rotation.ts';
import { temporaryFolder, workIn } from '../../support/temporary-folder.ts';

const program = (name: string) => ({ run: resolve(`test/support/fixtures/virtual-users/${name}.mjs`) });

function virtualUsers(BUG: string, client: object, keys: object = {}) {
  return {
    programs: {
      server: { ...program('server'), env: { BUG } },
      client: { ...program('client'), role: 'client', after: ['server'], ...client },
    },
    topology: { rooms: ['general'] },
    heal: { within: '10s' },
    ...keys,
  } as const;
}

const workload = { broadcasts: 4, every: '500ms', senders: ['c1'] } as const;

describe('users', () => {
  it('are clients in the ledger, share the instances, and repeat their digest', () => {
    const scenario = virtualUsers('', { users: 30, count: 2 }, { workload });
    const run = simulate(scenario);
    expect(outcomeOf(run)).toBe('passed');
    expect(run.deliveries).toBe(30 * 4);
    // The two instances, and the final reader.
    expect(run.sometimes.get('process-started')).toBe(3);
    expect(simulate(scenario).digest).toBe(run.digest);
  });

  it('log in with one name on all their devices', () => {
    const { sometimes } = simulate(virtualUsers('', { users: 2, devices: 2, count: 1 }, { workload }));
    expect([...sometimes.keys()].filter((name) => name.includes('logs-in'))).toEqual([
      'c2-logs-in-as-c1',
      'c4-logs-in-as-c3',
    ]);
  });

  it('get a machine of their own if a fault of machines names them', () => {
    const faults = [{ at: '700ms', crash: 'c9', restart: '100ms' }];
    const run = simulate(virtualUsers('', { users: 10, count: 1 }, { workload, faults }));
    expect(outcomeOf(run)).toBe('passed');
    // Only c9 gets the first message again.
    expect(run.deliveries).toBe(10 * 4 + 1);
  });

  it.each([
    [{ pause: 'c2' }, 'passed'],
    [{ disconnect: 'c2' }, 'not-delivered'],
    [{ disconnect: 'c6' }, 'not-delivered'],
  ])('share only the faults of their machine: if c4 misses a message during %j, the run is %s', (fault, outcome) => {
    const keys = {
      workload,
      guarantees: { delivery: 'at-most-once' },
      faults: [{ at: '900ms', for: '300ms', ...fault }],
    };
    expect(outcomeOf(simulate(virtualUsers('c4-misses-one', { users: 6, count: 2 }, keys)))).toBe(outcome);
  });

  it('need defineClient', () => {
    const client = { ...chatProgram('client', ''), role: 'client', users: 10, after: ['server'] } as const;
    const scenario = { programs: { server: chatProgram('server', ''), client }, workload };
    expect(() => simulate(scenario)).toThrow(/cannot run several users.*replace `users` by `count`/s);
  });
});

describe('the plan', () => {
  const folderOf = (bug: string, client: object) =>
    temporaryFolder({ '.git': '', 'tutti.yaml': JSON.stringify(virtualUsers(bug, client, { chaos: 'everything' })) });
  const tests = [
    'a-crowd-is-present',
    'reconnects-in-a-crowd/all-clients',
    'crashes-in-a-crowd/server',
    'stops-reading-in-a-crowd/client',
  ];

  it('has virtual users only with users, and a correct chat passes with them', async () => {
    const folder = folderOf('', { users: 24 });
    const chosen = tests.flatMap((name) => ['--test', name]);
    const { out, code } = await tutti(folder, ['explore', '--verbose', '--workers', '0', ...chosen]);
    expect(code).toBe(0);
    expect(out).toContain('passed: 9 tests');
    expect(out).toContain('up to 24 clients');
    expect((await tutti(folderOf('', { count: 3 }), ['list', 'tests'])).out).not.toContain('crowd');
  });

  it('has virtual users if no instance is a sender', async () => {
    const scenario = virtualUsers('', { users: 12 }, { chaos: [], workload: { senders: ['c10'] } });
    const { out } = await tutti(temporaryFolder({ 'tutti.yaml': JSON.stringify(scenario) }), ['list', 'tests']);
    expect(out).toContain('a-crowd-is-present');
  });

  it.each(
    inRotation(3, [
      ['batch-skips', 'a-crowd-is-present', 24],
      ['storm-sheds-catch-up', 'reconnects-in-a-crowd/all-clients', 24],
      ['one-socket-per-user', 'all-send-at-once', 3],
    ]),
  )('finds %s in %s, with %i clients', async (bug, test, clients) => {
    const folder = folderOf(bug, { users: 12, devices: 2 });
    const { verdict, entries } = scenarioOf(await reportOf(folder, 'run', '--test', test));
    expect(verdict).toBe('failed');
    workIn(folder);
    expect(replay(join(folder, `${entries[0]?.file}`)).result.bounds.clients).toBe(clients);
  });
});

it('a finding among virtual users shows the connection of its victim, and shrinks to the fewest users', () => {
  const run = simulate(
    virtualUsers('batch-skips', { users: 40, count: 1 }, { workload: { ...workload, broadcasts: 1 } }),
  );
  expect(run.findings[0]?.description).toMatch(/^c\d+ never delivered c1-1/);
  expect(run.timeline).toContainEqual(
    expect.objectContaining({ actor: 'c1 → server', text: expect.stringContaining('c1-1') }),
  );
  const saved: unknown[] = [];
  shrink(run, { runs: 14, progress: ({ failure }) => saved.push(failure().case.topology) });
  // An interrupt would keep each of these.
  expect(saved.length).toBeGreaterThan(1);
  expect(saved.at(-1)).toMatchObject({ clients: 21 });
});
