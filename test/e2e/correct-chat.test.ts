/** Applies each step of the guide to the starter. The nightly test of the manual also runs the guide's smoke tests. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { tutti } from '../support/command.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { applyEdits } from '../support/transcripts.ts';

const path = 'scenarios/manual/correct-chat.md';
const page = readFileSync(path, 'utf8');
const stepPattern = /^## (.*?)\n(.*?)^```sh\nnpx tutti (run.*?) +# exits with 1\n```\n(.*?)(?=^## )/gms;

it('each step fixes a failure whose hint links to that step', { timeout: 600_000 }, async () => {
  const steps = [...page.matchAll(stepPattern)];
  expect(steps).toHaveLength(6);
  const folder = temporaryFolder();
  await tutti(folder, ['init', '--program']);
  for (const [, heading = '', preparation = '', command = '', fix = ''] of steps) {
    applyEdits(preparation, folder);
    const before = await tutti(folder, command.split(' '));
    expect(before.code, `${heading}\n${before.out}${before.err}`).toBe(1);
    const firstLink = /\S+\.md#[\w-]+/.exec(before.out)?.[0];
    expect.soft(firstLink).toBe(`${resolve(path)}#${heading.toLowerCase().replaceAll(' ', '-')}`);

    applyEdits(fix, folder);
    const after = await tutti(folder, ['replay', /failures\S+\.json/.exec(before.out)![0]]);
    expect(after.code, `${heading}\n${after.out}${after.err}`).toBe(0);
  }
});
