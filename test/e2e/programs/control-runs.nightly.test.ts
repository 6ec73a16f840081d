/** Control runs decide which faults a finding needs, and `accept` writes those. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { tutti } from '../../support/command.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const fixture = (name: string) => resolve(`test/fixtures/programs/sabotage/${name}.mjs`);
const send = (at: string) => ({ at, client: 'c1', broadcast: 'general' });

function projectWith(bugs: string, keys: object): string {
  const programs = {
    server: { run: fixture('server'), restart: '1s', files: { '/data/': '' }, env: { BUGS: bugs } },
    client: { run: fixture('client'), role: 'client', count: 2, after: ['server'] },
  };
  const scenario = { programs, topology: { rooms: ['general'] }, heal: { within: '10s' }, ...keys };
  return temporaryFolder({ 'tutti.yaml': JSON.stringify(scenario) });
}

/** The verdict with an entry for each of these classes in turn. */
function verdictsUnder(classes: readonly string[], bugs: string, keys: object): readonly string[] {
  const run = (known: readonly object[]) => simulate(join(projectWith(bugs, { ...keys, known }), 'tutti.yaml'));
  const { findings } = run([]);
  const knownUnder = (name: string) => findings.map(({ key }) => ({ finding: key, faults: [name], reason: 'x' }));
  return classes.map((name) => run(knownUnder(name)).verdict);
}

it('a script goes on without a removed fault, and so shows that the bug needs none', () => {
  const keys = {
    tests: ['a'],
    phases: [
      { in: 'a', until: { reconnected: ['c2'] } },
      { in: 'a', until: 'delivered' },
    ],
    faults: [{ in: 'a', phase: 1, at: '1s', disconnect: 'c2', for: '1s' }],
    operations: [{ in: 'a', phase: 2, ...send('1s'), size: '9KiB' }],
  };
  expect(verdictsUnder(['disconnects'], 'drops-large-messages', keys)).toEqual(['failed']);
});

it('a bug of the final crash stays known after a disk error, and that error does not waive it', () => {
  const faults = [{ at: '0s', 'disk-stall': 'server', for: '10ms' }];
  const keys = { operations: [send('1s')], faults, 'final-reads': { crash: true } };
  expect(verdictsUnder(['crashes', 'disk-errors'], 'stores-upper-case', keys)).toEqual(['passed', 'failed']);
});

it('a later fault is no possible cause, unless a later message shows the finding too', () => {
  const faults = [
    { at: '2s', crash: 'server', restart: '100ms' },
    { at: '10s', deploy: 'server' },
    { at: '30s', pause: 'c2', for: '1ms' },
  ];
  const folder = projectWith('repeats-after-restart', { operations: [send('1s'), send('9s')], faults });
  expect(simulate(join(folder, 'tutti.yaml')).findings[0]?.faults).toEqual(['deploys', 'crashes']);
});

it('each class has a file, parallel accepts make the search pass, and a fix is refused', async () => {
  const tests = ['a', 'b'];
  const operations = tests.map((name) => ({ in: name, ...send('1s') }));
  const faults = [
    { in: 'a', at: '0s', pause: 'c2', for: '1ms' },
    { in: 'a', at: '2s', crash: 'server', restart: '100ms' },
    { in: 'b', at: '2s', deploy: 'server' },
  ];
  const folder = projectWith('repeats-after-restart', { tests, operations, faults });
  const explore = () => tutti(folder, ['explore', '--seeds', '1', '--no-shrink', '--workers', '0']);
  const accept = (file: string) => tutti(folder, ['accept', file, '--reason', 'x']);
  const { out } = await explore();
  expect(out).toContain('under deploys, crashes\n');
  const [, further = ''] = /under deploys: (\S+)/.exec(out) ?? [];
  const replayed = JSON.parse((await tutti(folder, ['replay', further, '--json'])).out);
  expect(replayed).toMatchObject({ isReproduced: true, replayed: { violation: { test: 'b' } } });

  await Promise.all(readdirSync(join(folder, 'failures')).map((name) => accept(`failures/${name}`)));
  expect((await explore()).code).toBe(0);

  const scenario = join(folder, 'tutti.yaml');
  writeFileSync(scenario, readFileSync(scenario, 'utf8').replace('repeats-after-restart', 'none'));
  expect(await accept(further)).toMatchObject({
    code: 2,
    err: expect.stringContaining('the finding in this file no longer occurs'),
  });
});
