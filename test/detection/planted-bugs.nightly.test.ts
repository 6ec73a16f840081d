/** A sample of `npm run bugs` that needs no package. */
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { simulate } from '../../src/api/index.ts';
import { catalogue } from '../bench/bugs/catalogue.ts';
import { search } from '../bench/bugs/search.ts';
import { outcomeOf } from '../support/fixture-chat.ts';

const maxSeconds = 240;

const tuned = Object.values(catalogue.tuned).flat();

it('the search of the benchmark finds a planted bug', async () => {
  const find = await search(tuned.find(({ name }) => name === 'dedupe-forgotten')!, 1, maxSeconds);
  expect(find?.run.planned).toContainEqual(expect.any(String));
});

it('a fault from which the client has recovered does not exempt a lost join', () => {
  const program = (name: string) => ({ run: resolve(`test/bench/bugs/limits/${name}.mjs`) });
  const runOf = (VARIANT: string) =>
    simulate({
      programs: {
        server: { ...program('server'), files: { '/data/': '' }, env: { VARIANT } },
        client: { ...program('client'), role: 'client', count: 2, after: ['server'] },
      },
      topology: { rooms: ['general'] },
      faults: [{ at: '100ms', disconnect: 'c2', for: '100ms' }],
      operations: [
        { at: '3s', client: 'c1', broadcast: 'general' },
        { at: '4s', client: 'c2', leave: 'general' },
        { at: '5s', client: 'c2', join: 'general' },
      ],
    });
  expect(['rejoin', 'ok'].map(runOf).map(outcomeOf)).toEqual(['stuck', 'passed']);
});
