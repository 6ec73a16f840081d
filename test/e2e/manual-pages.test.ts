import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { quickPages } from '../support/manual.ts';
import { referencePages } from '../support/reference.ts';
import { asUserProject, describeTranscripts } from '../support/transcripts.ts';

describeTranscripts(['README.md', ...quickPages], asUserProject);

it('the reference is up to date (UPDATE_TRANSCRIPTS=1 records it)', async () => {
  for (const [name, generated] of Object.entries(await referencePages())) {
    const path = `scenarios/manual/${name}`;
    if (process.env.UPDATE_TRANSCRIPTS === '1') writeFileSync(path, generated);
    expect(readFileSync(path, 'utf8')).toBe(generated);
  }
});

it("the README's table is the one that the manual's test has seen", () => {
  const manual = readFileSync('scenarios/manual/slack.md', 'utf8');
  const rows = /^```text\n(.*?)\n```$/ms.exec(readFileSync('README.md', 'utf8'))![1]!.split('\n');
  expect(rows.filter((row) => !manual.includes(row))).toEqual([]);
});
