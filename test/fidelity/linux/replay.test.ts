/**
 * Replays a failure that another machine has recorded. To record it again, run
 * `tutti replay scenarios/examples/linux/redis/redis-everysec.yaml --shrink`, and move the result to
 * `test/support/fixtures/failures/redis-everysec.json`. Its `scenario` is a relative path, so adjust it.
 */
import { expect, it } from 'vitest';
import { replay } from '../../../src/api/index.ts';
import { describeLinux } from './compare.ts';

const file = 'test/support/fixtures/failures/redis-everysec.json';

describeLinux('a shrunk failure of Redis', ['redis-server'], () => {
  it('loses the same message on this machine', async ({ annotate }) => {
    const { failure, finding, result, changes } = replay(file);
    const names = changes.changedBinaries.map(({ name }) => name);
    const { key, description } = failure.finding;
    expect(finding).toMatchObject({ key, description });
    expect(names.includes('Node.js')).toBe(failure.binaries?.['Node.js'] !== process.version);
    expect(replay(file).result.digest).toBe(result.digest);
    // Libraries, kernel and processor differ between machines, so another digest is no error even with equal binaries.
    await annotate(`digest ${result.digest}, recorded ${failure.digest}; other builds: [${names}]`);
  });
});
