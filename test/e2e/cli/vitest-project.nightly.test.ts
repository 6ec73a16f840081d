/** Tests with `tutti/vitest`, compiled and run in a project that has tutti installed. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { protocolTemplate, scenarioTemplate } from '../../../src/cli/commands/init.ts';
import { forgets } from '../../support/failures.ts';
import { compile, project, runTests } from '../../support/user-project.ts';

/** The tests in the documentation, by the file name in their first line. */
function examples(): Record<string, string> {
  const page = readFileSync('scenarios/manual/ci.md', 'utf8');
  const blocks = page.matchAll(/^```ts\n(\/\/ (\S+\.test\.ts)\n(?:.*\n)*?)```$/gm);
  return Object.fromEntries([...blocks].map(([, text = '', name = '']) => [name, text]));
}

/** Has found a failure long before its timeout, and would take much longer. */
const endless = `
import { explore } from 'tutti';
import 'tutti/vitest';
import { expect, it } from 'vitest';

it('explores too many seeds', async () => {
  expect(await explore('forgets.yaml', { seeds: 100_000, set: ['expect=passed'] })).toPass();
}, 3_000);
`;

it('the tests in the documentation pass, and explore() reports a failure before the timeout of its test', async () => {
  const files = examples();
  expect(Object.keys(files)).toEqual(['echo-room.test.ts', 'any-faults.test.ts']);
  const folder = project({
    'echo-room.ts': protocolTemplate,
    'tutti.yaml': scenarioTemplate,
    'forgets.yaml': readFileSync(forgets, 'utf8'),
    'endless.test.ts': endless,
    ...files,
  });
  expect(await compile(folder)).toBe('');
  const { passed, failed } = await runTests(folder);
  const cutShort = failed.get('explores too many seeds');
  expect(cutShort).toContain('npx tutti replay failures/forgets');
  expect(cutShort).toContain('vitest ends this test after 3000 ms\nfor more time, write it(name, test, 60000), or set');
  expect([...failed.keys()]).toEqual(['explores too many seeds']);
  expect(passed).toHaveLength(4);
});
