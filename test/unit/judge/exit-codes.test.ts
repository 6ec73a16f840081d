import { describe, expect, it } from 'vitest';
import { ExitCode, mostSevere } from '../../../src/judge/exit-codes.ts';

describe('the most severe exit code', () => {
  it('is 0 without any', () => expect(mostSevere([])).toBe(0));

  it('is chosen by severity, not by number', () => {
    const inOrder = [130, 70, 2, 4, 1, 3, 0] as const;
    expect(new Set(inOrder)).toEqual(new Set(Object.values(ExitCode)));
    inOrder.forEach((code, place) => {
      expect(mostSevere([...inOrder.slice(place)].reverse())).toBe(code);
    });
  });
});
