import { expect, it } from 'vitest';
import { describeKey, namesOfKeys } from '../../../src/checker/key-phrases.ts';

it('each key has a phrase of its own', () => {
  const phrases = namesOfKeys([]).map((name) => describeKey({ name }));
  expect(phrases).toEqual([...new Set(phrases)]);
});
