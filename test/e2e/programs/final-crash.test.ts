/** The final crash owns the findings that no other fault explains, and a removal must last through it. */

import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import type { RunResult } from '../../../src/run/index.ts';
import { type WrittenPhase, withTests } from '../../support/cases.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { simulateWithoutTimeline } from '../../support/simulate-case.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const source = (name: string) => resolve(`test/detection/seeded-bugs/editable-chat/${name}.mjs`);

function folderOf(MISTAKE: string, keys: object): string {
  const programs = {
    server: { run: source('server'), env: { MISTAKE } },
    client: { run: source('client'), role: 'client', count: 3, after: ['server'], env: { STYLE: 'follows-again' } },
  };
  const scenario = { programs, topology: { rooms: ['general'] }, heal: { within: '10s' }, ...keys };
  return temporaryFolder({ 'tutti.yaml': JSON.stringify(scenario) });
}

function run(mistake: string, phase: WrittenPhase): RunResult {
  const file = resolve(folderOf(mistake, { 'final-reads': { crash: true } }), 'tutti.yaml');
  return simulateWithoutTimeline(file, (given) => withTests(given, { a: [phase] }));
}

const findingsOf = (result: RunResult) =>
  result.findings
    .filter(({ causedBy }) => causedBy === undefined)
    .map(({ test, kind, faults }) => [`${test}:`, kind, ...faults].join(' '));

const message = { at: '1s', client: 'c1', broadcast: 'general' };
const kick = { at: '2s', client: 'c1', kick: 'c3', room: 'general' };

it('a removal must last through a restart', () => {
  expect(run('', { operations: [message, kick] }).verdict).toBe('passed');
  expect(findingsOf(run('restart-forgets-removals', { operations: [message, kick] }))).toEqual([
    'final-crash: unexpected crashes',
  ]);
});

it('the loss of a stored message belongs to the final crash', () => {
  const faults = [{ at: '0s', disconnect: 'c2', for: '100ms' }];
  expect(findingsOf(run('skips-first-line', { operations: [message], faults }))).toEqual(['final-crash: lost crashes']);
});

it('the final crash has its own row in the table', async () => {
  const folder = folderOf('skips-first-line', { chaos: [], workload: { size: '40B' }, 'final-reads': { crash: true } });
  const quick = ['--workers', '0', '--no-shrink'];
  const { out } = await tuttiIn(folder, ['explore', '--seeds', '1', '--verbose', ...quick]);
  expect(out).toMatch(/single messages +✓/);
  expect(out).toMatch(/final crash +#1/);
  expect(out).toContain('(final-crash)');
});
