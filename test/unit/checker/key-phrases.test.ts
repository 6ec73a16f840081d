import { expect, it } from 'vitest';
import { describeKey } from '../../../src/checker/index.ts';

it.each([
  [{ name: 'threw', status: 0 }, 'api ends with exit code 0'],
  [{ name: 'crash-loop', status: 0 }, 'api keeps exiting with exit code 0'],
  [{ name: 'threw', status: 1 }, 'api crashes with exit code 1'],
  [{ name: 'threw', status: 'SIGSEGV' }, 'api crashes with SIGSEGV'],
  [{ name: 'threw', status: 0, function: 'parse' }, 'api crashes in parse'],
])('calls only a failure a crash: %o', (key, phrase) => {
  expect(describeKey({ ...key, program: 'api' })).toBe(phrase);
});
