import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { expect, it } from 'vitest';
import { filesIn } from '../support/transcripts.ts';

it('the manual has under 14,000 words, without its reference and the list of bugs', () => {
  const pages = filesIn('scenarios/manual', '.md').filter((page) => !/^(reference|bugs)\b/.test(basename(page)));
  const words = pages.flatMap((page) => readFileSync(page, 'utf8').match(/\S+/g) ?? []);
  expect(words.length).toBeLessThan(14_000);
});

it('the list of bugs names each report of the field study, and no other', () => {
  const reports = filesIn('test/studies/field/reports', '.md').map((file) => basename(file, '.md'));
  const named = readFileSync('scenarios/manual/bugs.md', 'utf8').match(/(?<=\| `)[\w-]+(?=` \|$)/gm) ?? [];
  expect(named.toSorted()).toEqual(reports.toSorted());
});
