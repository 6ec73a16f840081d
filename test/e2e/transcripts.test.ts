import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, it } from 'vitest';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { rendered } from '../support/transcripts.ts';

const isUpdate = process.env.UPDATE_STORIES === '1';

/** Every README.md of the repository, and the stories of this folder. */
const stories = [
  'README.md',
  ...filesIn('scenarios', 'README.md'),
  ...filesIn('src', 'README.md'),
  ...filesIn('test/e2e/transcripts', '.txt'),
];

function filesIn(folder: string, ending: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(ending))
    .map((name) => `${folder}/${name.replaceAll('\\', '/')}`)
    .sort();
}

describe.concurrent('the document', () => {
  it.for(stories)(
    '%s shows what its commands print (UPDATE_STORIES=1 records it)',
    async (path, { expect, onTestFinished }) => {
      const told = readFileSync(path, 'utf8');
      expect(existsSync('dist/cli/main.js'), 'stories run the build: npm run build').toBe(true);
      const now = await rendered(told, temporaryFolder({}, onTestFinished));
      if (isUpdate) writeFileSync(path, now);
      else expect(now).toBe(told);
    },
  );
});
