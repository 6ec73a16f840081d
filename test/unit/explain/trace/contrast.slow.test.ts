import { expect, it } from 'vitest';
import { contrast, shapeOf } from '../../../../src/explain/trace/contrast.ts';

const filler = 'and some more words '.repeat(20);

it('gives one shape to texts that differ only in their values', () => {
  expect(shapeOf('GET /feed?since=7&mode=live')).toBe(shapeOf('GET /feed?since=1204&mode=old'));
  expect(shapeOf('CALL WATCH')).not.toBe(shapeOf('CALL ALIVE'));
});

it('shows both values where the earlier text differs', () => {
  expect(contrast('read 7 of 9', { earlier: 'read 5 of 9', keep: [], maxLength: 80 })).toBe('read 7‹was 5› of 9');
});

it.each([
  ['at 10:20:31.5', 'at 10:21:30.5', 'at 10:21:30.5‹was 10:20:31.5›'],
  ['{"key":"room:4","n":1}', '{"key":"room:5","n":1}', '{"key":"room:5‹was room:4›","n":1}'],
  ['GET /a?since=5&q=%D0%B1', 'GET /a?since=7&q=%D0%B2', 'GET /a?since=7‹was 5›&q=%D0%B2‹was %D0%B1›'],
])('compares whole words of %s', (earlier, text, expected) => {
  expect(contrast(text, { earlier, keep: [], maxLength: 80 })).toBe(expected);
});

it.each([
  ['another shape', 'write 5 c1-2'],
  ['only another kept word', 'read 7 c1-1'],
])('marks nothing if the earlier text has %s', (_, earlier) => {
  expect(contrast('read 7 c1-2', { earlier, keep: ['c1-1', 'c1-2'], maxLength: 80 })).toBe('read 7 c1-2');
});

it.each([70, 140])(
  'cuts a text to about %i characters, but never at a kept word or a value that differs',
  (maxLength) => {
    const textWith = (cursor: string) => `SELECT ${filler}c1-2 ${filler}cursor=${cursor} ${filler}end`;
    const [earlier, cursor] = ['1767225600123-0', '1767225600123-1'];
    const excerpt = contrast(textWith(cursor), { earlier: textWith(earlier), keep: ['c1-2'], maxLength });
    expect(excerpt).toMatch(new RegExp(`^SELECT .*….*c1-2.*….*${cursor}‹was ${earlier}›`));
    expect(excerpt.length).toBeLessThanOrEqual(Math.max(maxLength, 120));
  },
);

it('bounds a text in which hundreds of values differ, and ends it between two of them', () => {
  const textOf = (first: number) => Array.from({ length: 300 }, (_, nth) => first + nth).join(' ');
  for (let maxLength = 60; maxLength < 80; maxLength++) {
    const excerpt = contrast(textOf(2000), { earlier: textOf(1000), keep: [], maxLength });
    expect(excerpt).toMatch(/^(\d{4}‹was \d{4}› ?)+…$/);
    expect(excerpt.length).toBeLessThanOrEqual(3 * maxLength);
  }
});

it('never splits a character', () => {
  for (let maxLength = 40; maxLength < 50; maxLength++)
    expect(contrast(`a${'🎻'.repeat(200)}`, { keep: [], maxLength })).not.toMatch(/\p{Cs}/u);
});
