/** An error gives only advice that fits it, and that works in the project. */
import { expect, it } from 'vitest';
import { scenarioFolder, tuttiIn } from '../../support/scenario-folder.ts';

const idle = 'setInterval(() => {}, 1e6);';

async function outputOf(scenario: object, files: Readonly<Record<string, string>>) {
  const { folder } = scenarioFolder({ workload: { broadcasts: 0 }, ...scenario }, files);
  const { out, err } = await tuttiIn(folder, ['run']);
  return `${out}${err}`.replace(/\s+/g, ' ');
}

it.each([
  [true, {}, ['worker']],
  [false, { ready: 80 }, ['worker']],
  [false, {}, { worker: 'completed' }],
])('whether `started` is advised is %s for a worker with %j, after %j', async (isAdvised, keys, after) => {
  const programs = { worker: { run: './idle.cjs', ...keys }, next: { run: './idle.cjs', after } };
  const output = await outputOf({ programs }, { 'idle.cjs': idle });
  expect(output).toContain('next cannot start');
  expect(output.includes('`after: { worker: started }`')).toBe(isAdvised);
});

it('an exec line with tsx says that tsx must be installed', async () => {
  const files = { 'app.ts': "require('node:cluster').fork();" };
  expect(await outputOf({ programs: { app: { run: './app.ts' } } }, files)).toMatch(/--import tsx.*tsx is installed/);
});

it.each([
  [{ after: { sent: 'bot' } }, '{ sent: data, from: bot }'],
  [{ after: { received: 'servers' } }, '{ received: data, to: servers }'],
  [{ every: '1s', between: [{ sent: 'syn' }, { sent: 'dta' }] }, 'did you mean "data"'],
])('the trigger %j is an error with %s', async (timing, advice) => {
  const scenario = { programs: { bot: { run: './idle.cjs' } }, faults: [{ ...timing, crash: 'bot' }] };
  expect(await outputOf(scenario, { 'idle.cjs': idle })).toContain(advice);
});

it.each([
  ['explore --grep smoke', 'tutti explore --help'],
  ['cluster serve a b --grep', 'tutti cluster serve --help'],
  ['cluster nonsense', 'tutti cluster --help'],
  ['--grep explore', 'tutti --help'],
])('tutti %s points to %s', async (line, help) => {
  expect((await tuttiIn('.', line.split(' '))).err).toContain(help);
});
