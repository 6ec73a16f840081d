import { expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { services } from '../../support/services.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** `npm run services` tries more. */
const seeds = process.env.TUTTI_SEEDS ?? '3';

/** Verdict and digest of each seed. */
async function explore(file: string, workers: string): Promise<ReadonlyMap<string, string>> {
  const words = ['explore', file, '--seeds', seeds, '--workers', workers, '--no-shrink', '--json'];
  const { out } = await tutti('.', [...words, '--out', temporaryFolder()]);
  const { runs } = JSON.parse(out) as { runs: { seed: string; verdict: string; digest: string }[] };
  return new Map(runs.map(({ seed, verdict, digest }) => [seed, `${verdict} ${digest}`]));
}

it.each(services)('a service with %s ends each seed the same way with any number of workers', async (_name, file) => {
  const one = await explore(file, '1');
  expect(one.size).toBe(Number(seeds));
  expect([...one.values()].filter((run) => !run.startsWith('held '))).toEqual([]);
  expect(await explore(file, '2')).toEqual(one);
});
