/** Services as their users write them, with real frameworks. Each has a bug that the variable BUG turns on. */
import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { reportOf, scenarioOf } from '../../support/json-report.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const services = [
  ['express', 'off-by-one', 'lost'],
  ['fastify', 'forgets-streams', 'lost'],
  ['nest', 'extra-echo', 'duplicated'],
  ['postgres', 'no-adapter', 'not-delivered'],
  ['redis', 'extra-echo', 'duplicated'],
  ['socket.io', 'only-sender', 'not-delivered'],
  ['ws', 'late-to-others', 'out-of-order'],
] as const;

const fileOf = (service: string) => `test/support/fixtures/services/${service}/chat.yaml`;

/** `TUTTI_SEEDS=20` tries more. */
const seeds = process.env.TUTTI_SEEDS ?? '2';

async function explore(file: string, workers: string) {
  const words = ['explore', file, '--seeds', seeds, '--workers', workers, '--no-shrink'];
  // The comparison of two searches repeats each seed already.
  const options = ['--out', temporaryFolder()];
  const { verdicts, digest } = scenarioOf(await reportOf('.', ...words, ...options)).counters;
  return { verdicts, digest };
}

it.each(services)('a service with %s passes, with the same digests for any number of workers', async (name) => {
  const file = fileOf(name);
  const one = await explore(file, '1');
  expect(one.verdicts).toEqual({ passed: Number(seeds) });
  expect(await explore(file, '2')).toEqual(one);
});

it.each(services)('a service with %s and the bug %s fails as %s', (name, bug, kind) => {
  const { findings } = simulate(fileOf(name), { set: [`programs.server.env={ BUG: ${bug} }`] });
  expect(findings.map(({ kind }) => kind)).toContain(kind);
});

it('every service is listed', () => {
  expect(services.map(([name]) => name)).toEqual(readdirSync('test/support/fixtures/services').sort());
});
