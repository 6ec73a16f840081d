/** The tests of `ci.md`, compiled and run in the project that `init` writes, at both ends of the peer ranges. */
import { expect, it } from 'vitest';
import { fixedStarter } from '../../support/starter.ts';
import {
  compile,
  installOldestPeers,
  peerVersions,
  project,
  runTests,
  testsOfManual,
} from '../../support/user-project.ts';

const types = `
import { explore, simulate } from 'tutti';
import 'tutti/vitest';
import { expect } from 'vitest';

await expect(explore('tutti.yaml')).resolves.toPass({ shrinkRuns: 0 });
// @ts-expect-error
expect(simulate('tutti.yaml')).toPass({ shrinkRuns: 'none' });
`;

it.each(peerVersions)('with the %s vitest and fast-check, only a broken protocol fails', async (versions) => {
  const tests = testsOfManual();
  expect(Object.keys(tests)).toEqual(['scenario.test.ts', 'any-faults.test.ts']);
  const folder = project({
    ...fixedStarter,
    'types.ts': types,
    'broken.test.ts': tests['any-faults.test.ts']!.replace('raft-chat', 'newsfeed')
      .replace("it('survives", "it('newsfeed survives")
      .replace('toPass({', 'toPass({ shrinkRuns: 0,'),
    ...tests,
  });
  if (versions === 'oldest') installOldestPeers(folder);
  expect(await compile(folder)).toBe('');
  const { passed, failed } = await runTests(folder);
  expect(Object.fromEntries(failed)).toEqual({
    'newsfeed survives what it claims to survive': expect.stringContaining('Property failed'),
  });
  expect(passed).toHaveLength(4);
});
