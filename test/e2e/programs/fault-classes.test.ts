/** The fault classes of a finding, which decide whether `known` waives it. */
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { simulateWithoutTimeline } from '../../support/simulate-case.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const fixture = (name: string) => resolve(`test/support/fixtures/programs/sabotage/${name}.mjs`);
const send = (at: string) => ({ at, client: 'c1', broadcast: 'general' });

function projectWith(bugs: string, keys: object): string {
  const programs = {
    server: { run: fixture('server'), restart: '1s', files: { '/data/': '' }, env: { BUGS: bugs } },
    client: { run: fixture('client'), role: 'client', count: 2, after: ['server'] },
  };
  const scenario = { programs, topology: { rooms: ['general'] }, heal: { within: '10s' }, ...keys };
  return temporaryFolder({ 'tutti.yaml': JSON.stringify(scenario) });
}

const classesOf = (bugs: string, keys: object) =>
  simulateWithoutTimeline(join(projectWith(bugs, keys), 'tutti.yaml')).findings[0]?.faults;

it.each([
  [{ disconnect: 'c2' }, 'crashes'],
  [{ 'disk-stall': 'server' }, 'disk-errors'],
])('after %j, a finding of the final crash has the class %s', (fault, expected) => {
  const faults = [{ at: '0s', ...fault, for: '10ms' }];
  const keys = { operations: [send('1s')], faults, 'final-reads': { crash: true } };
  expect(classesOf('stores-upper-case', keys)).toEqual([expected]);
});

it('a later fault is not among the classes, even if it repeats the finding', () => {
  const faults = [
    { at: '2s', crash: 'server', restart: '100ms' },
    { at: '10s', deploy: 'server' },
  ];
  expect(classesOf('repeats-after-restart', { operations: [send('1s'), send('9s')], faults })).toEqual(['crashes']);
});
