/** Applies each step of the guide to the starter. The nightly test of the manual also runs the guide's smoke tests. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { firstBlockIn } from '../../support/block.ts';
import { tutti } from '../../support/command.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { applyEdits } from '../../support/transcripts.ts';

const path = 'scenarios/manual/first-chat.md';
const page = readFileSync(path, 'utf8');

/** A step is a section with a `run` that fails. The edits before that command bring the bug, and those after it fix it. */
const stepPattern = /^## (.*)\n([\s\S]*?)npx tutti (run.*?)(?: +# exits with 1\n```)?\n([\s\S]*)/;

/** The key of the first finding of each step, and whether it has a fix. */
const findings = {
  'Find and fix a bug': ['not-delivered', false],
  'Store before acknowledging': ['lost', false],
  'Frame any text': ['altered', false],
  'Number on the server': ['out-of-order', false],
  'Subscribe before loading': ['not-delivered', false],
  'Retry with an id': ['duplicated', false],
  'Send a heartbeat': ['stuck', true],
};

it('each step fixes the failure that it describes', async () => {
  const sections = page.split(/^(?=## )/m);
  const steps = sections.map((section) => stepPattern.exec(section)).filter((step) => step !== null);
  expect(steps.map(([, heading]) => heading)).toEqual(Object.keys(findings));
  const folder = temporaryFolder();
  await tutti(folder, ['init', '--program']);
  for (const [, heading = '', preparation = '', command = '', fix = ''] of steps) {
    applyEdits(preparation, folder);
    const before = await tuttiIn(folder, command.split(' '));
    expect(before.code, `${heading}\n${before.out}${before.err}`).toBe(1);
    const file = /failures\S+\.json/.exec(before.out)![0];
    const { key } = JSON.parse(readFileSync(resolve(folder, file), 'utf8')).finding;
    const hasFix = firstBlockIn(before.out).some((line) => /^ +Fix /.test(line));
    expect.soft([key.name, hasFix], heading).toEqual(findings[heading as keyof typeof findings]);

    applyEdits(fix, folder);
    const after = await tuttiIn(folder, ['replay', file]);
    expect(after.code, `${heading}\n${after.out}${after.err}`).toBe(0);
  }
});
