import { describe, expect, it } from 'vitest';
import { cutText, shorten } from '../../../src/base/cut.ts';

describe('cutText', () => {
  it('is slice for plain text', () => {
    expect([cutText('abcdef', 1, 4), cutText('abcdef', 4), cutText('abc', 5), cutText('abc', 2, 1)]).toEqual([
      'bcd',
      'ef',
      '',
      '',
    ]);
  });

  it.each(['😀', '👩‍👩‍👧', '🇩🇪', 'e\u0301'])('never splits %s', (character) => {
    const text = `a${character}b`;
    for (let offset = 2; offset <= character.length; offset++) {
      expect(cutText(text, 0, offset)).toBe('a');
      expect(cutText(text, offset)).toBe('b');
    }
    expect(cutText(text, 1, text.length - 1)).toBe(character);
  });
});

describe('shorten', () => {
  it('marks only a text that it has cut', () => {
    expect([shorten('abc', 3), shorten('abcd', 3), shorten('a😀bc', 3)]).toEqual(['abc', 'ab…', 'a…']);
  });
});
