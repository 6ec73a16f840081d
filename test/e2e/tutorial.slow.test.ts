import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { rendered } from '../support/transcripts.ts';

it('the tutorial leads from red to green', { timeout: 900_000 }, async () => {
  const tutorial = readFileSync('scenarios/TUTORIAL.md', 'utf8');
  const actual = await rendered(tutorial, temporaryFolder());
  if (process.env.UPDATE_TRANSCRIPTS === '1') writeFileSync('scenarios/TUTORIAL.md', actual);
  else expect(actual).toBe(tutorial);
});
