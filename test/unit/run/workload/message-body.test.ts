import { describe, expect, it } from 'vitest';
import { messageBody } from '../../../../src/run/workload/body.ts';

describe('message bodies', () => {
  it('have exactly the requested size, in words', () => {
    for (const sizeBytes of [0, 1, 5, 6, 7, 1000]) {
      expect(new TextEncoder().encode(messageBody(3, sizeBytes))).toHaveLength(sizeBytes);
    }
    expect(messageBody(3, 1000)).toMatch(/^[a-z]+( [a-z]+)* ?$/);
    expect(new Set(messageBody(3, 1000).split(' ')).size).toBeGreaterThan(8);
  });

  it('have exactly the requested size in UTF-8, with characters of each length', () => {
    const sizeOf = (text: string) => new TextEncoder().encode(text).length;
    for (const sizeBytes of [0, 1, 5, 17, 1000]) expect(sizeOf(messageBody(3, sizeBytes, 'unicode'))).toBe(sizeBytes);
    expect(new Set(Array.from(messageBody(3, 1000, 'unicode'), sizeOf))).toEqual(new Set([1, 2, 3, 4]));
  });

  it('have quotes, backslashes and equal bodies, and line breaks only on request', () => {
    const bodies = Array.from({ length: 10 }, (_, index) => messageBody(index, 200, 'punctuation'));
    for (const character of `"'\\`) expect(bodies.join()).toContain(character);
    expect(bodies.join()).not.toContain('\n');
    expect(new Set(bodies).size).toBeLessThan(bodies.length);
    expect(messageBody(1, 16, 'multiline')).toContain('\n');
    for (let size = 0; size < 99; size++) expect(messageBody(size, size, 'multiline')).not.toMatch(/\s$|\n /);
  });

  it('differ from message to message', () => {
    const bodies = Array.from({ length: 100 }, (_, index) => messageBody(index + 1, 40));
    expect(new Set(bodies).size).toBeGreaterThan(98);
  });
});
