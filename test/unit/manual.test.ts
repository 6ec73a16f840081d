import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { expect, it } from 'vitest';
import { filesIn } from '../support/transcripts.ts';

it('the list of bugs names each report of the field study, and no other', () => {
  const reports = filesIn('test/bench/field/reports', '.md').map((file) => basename(file, '.md'));
  const named = readFileSync('scenarios/manual/bugs.md', 'utf8').match(/(?<=\| `)[\w-]+(?=` \|$)/gm) ?? [];
  expect(named.toSorted()).toEqual(reports.toSorted());
});
