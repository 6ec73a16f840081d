import { expect, it } from 'vitest';
import { truncate, truncateMiddle } from '../../../src/report/width.ts';

const family = '👨‍👩‍👧';

it('keeps whole characters that fit into the columns', () => {
  expect(truncate(family.repeat(9), 6)).toBe(`${family.repeat(2)}…`);
  expect(truncateMiddle(`a${family.repeat(9)}z`, 9)).toBe(`a${family.repeat(2)}…${family}z`);
});
