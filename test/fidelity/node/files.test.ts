import { describe, it } from 'vitest';
import { expectSameOutput } from './compare.ts';

describe('node:fs', () => {
  it('gives the results of real Node', () => {
    expectSameOutput('files.cjs');
  });

  it('agrees with Linux on random calls', () => {
    const paths = Array.from({ length: 30 }, (_, nth) => ['a/a', 'a/b/c', 'b'].map((path) => `trees/${nth}/${path}`));
    expectSameOutput('random-file-calls.cjs', { files: Object.fromEntries(paths.flat().map((path) => [path, path])) });
  });
});
