/** Services as their users write them, with real frameworks. Each has a bug that the variable BUG turns on. */
import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { tutti } from '../../support/command.ts';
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

const scenarioOf = (service: string) => `test/fixtures/services/${service}/chat.yaml`;

/** `TUTTI_SEEDS=20` tries more. */
const seeds = process.env.TUTTI_SEEDS ?? '2';

/** Verdict and digest of each seed. */
async function explore(file: string, workers: string): Promise<ReadonlyMap<string, string>> {
  const words = ['explore', file, '--seeds', seeds, '--workers', workers, '--no-shrink', '--json', '-v'];
  // The comparison of two searches repeats each seed already.
  const options = ['--self-check', '0%', '--out', temporaryFolder()];
  const { out } = await tutti('.', [...words, ...options]);
  const { runs } = JSON.parse(out) as { runs: { seed: string; verdict: string; digest: string }[] };
  return new Map(runs.map(({ seed, verdict, digest }) => [seed, `${verdict} ${digest}`]));
}

it.each(services)('a service with %s passes, with the same digests for any number of workers', async (name) => {
  const file = scenarioOf(name);
  const one = await explore(file, '1');
  expect(one.size).toBe(Number(seeds));
  expect([...one.values()].filter((run) => !run.startsWith('passed '))).toEqual([]);
  expect(await explore(file, '2')).toEqual(one);
});

it.each(services)('a service with %s and the bug %s fails as %s', (name, bug, kind) => {
  const { findings } = simulate(scenarioOf(name), { set: [`programs.server.env={ BUG: ${bug} }`] });
  expect(findings.map(({ kind }) => kind)).toContain(kind);
});

it('every service is listed', () => {
  expect(services.map(([name]) => name)).toEqual(readdirSync('test/fixtures/services').sort());
});
