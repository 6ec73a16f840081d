/** `explore` sets V8 flags for the threads of programs. They must change no run. */
import { expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** Allocates 120 MB, and keeps the last `kept` of its 150 arrays. */
async function exploreWith64Megabytes(kept: number) {
  const folder = temporaryFolder({
    'main.cjs': `globalThis.all = [];\nfor (let i = 0; i < 150; i++) all[i % ${kept}] = Array(1e5).fill(0);`,
    'tutti.yaml': 'programs: { main: { run: ./main.cjs, memory: 64MB } }\nworkload: { broadcasts: 0 }',
  });
  const { out, err } = await tutti(folder, ['explore', '--seeds', '1', '--workers', '0', '--no-shrink']);
  // V8 prints an error for a flag that it does not know.
  expect(err).not.toMatch(/flag/i);
  return (out + err).replace(/\s+/g, ' ');
}

it('keeps the limit of a heap that is smaller than the initial size that a search asks for', async () => {
  expect(await exploreWith64Megabytes(150)).toContain('needs more than 64 MB of memory');
});

it('does not count garbage against that limit', async () => {
  expect(await exploreWith64Megabytes(20)).not.toContain('needs more than');
});
