import { describe, expect, it } from 'vitest';
import { bodyCycleOf, messageBody, unusualCharacters } from '../../../../src/run/workload/body.ts';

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
    const bodies = Array.from({ length: 20 }, (_, index) => messageBody(index, 200, 'punctuation'));
    for (const character of `"'\\`) expect(bodies.join()).toContain(character);
    expect(bodies.join()).not.toContain('\n');
    expect(new Set(bodies).size).toBeLessThan(bodies.length);
    expect(messageBody(1, 16, 'multiline')).toContain('\n');
    for (let size = 0; size < 99; size++) expect(messageBody(size, size, 'multiline')).not.toMatch(/\s$|\n /);
  });

  it.each([
    ['punctuation', '!"#$%&\'()*+,/:;<=>?@[\\]^_`{|}~\t\u00a0\u200f\ufeff\u0300'],
    ['multiline', '\n\u0085\u2028\u2029'],
  ] as const)('have all characters of %s within one cycle, even if they are short', (alphabet, characters) => {
    const bodies = Array.from({ length: bodyCycleOf(alphabet) }, (_, index) => messageBody(index + 7, 16, alphabet));
    for (const character of characters) expect(bodies.join(' ')).toContain(character);
  });

  it('have each unusual character in one class, so that shrinking can name it', () => {
    for (const character of new Set(messageBody(1, 5_000, 'multiline').replace(/[a-z\d. ]/gi, '')))
      expect(
        unusualCharacters.filter(({ pattern }) => character.match(pattern)),
        character,
      ).toHaveLength(1);
  });

  it('differ from message to message', () => {
    const bodies = Array.from({ length: 100 }, (_, index) => messageBody(index + 1, 40));
    expect(new Set(bodies).size).toBeGreaterThan(98);
  });
});
