/**
 * `tutti replay FILE --vitest` prints a whole test, for a project that has tutti installed. The test fails in the
 * same way as the file, and passes once the protocol is fixed. The tests in the documentation run in the same
 * project, because compiling and testing one takes seconds.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { protocolTemplate, scenarioTemplate } from '../../src/cli/commands/init.ts';
import { failureText } from '../../src/failures/file.ts';
import { loadProtocol, shrink, simulate } from '../../src/index.ts';
import { ackBeforeSync, failing, forgets, powerLoss } from '../support/failures.ts';
import { compile, project, runTests, runTutti } from '../support/user-project.ts';

/** The tests in the documentation, by the file name in their first line. */
function examples(): Record<string, string> {
  const readme = readFileSync('src/search/README.md', 'utf8');
  const blocks = readme.matchAll(/^```ts\n(\/\/ (\S+\.test\.ts)\n(?:.*\n)*?)```$/gm);
  return Object.fromEntries([...blocks].map(([, text = '', name = '']) => [name, text]));
}

/** Has found a failure long before its timeout, and would take much longer. */
const endless = `
import { explore } from 'tutti';
import 'tutti/vitest';
import { expect, it } from 'vitest';

it('explores too many seeds', async () => {
  expect(await explore('forgets.yaml', { seeds: 100_000 })).toHold();
}, 3_000);
`;

it('failures fail as pasted tests, a fixed one passes, and so do the tests in the documentation', async () => {
  const files = examples();
  expect(Object.keys(files)).toEqual(['echo-room.test.ts', 'any-faults.test.ts']);
  const folder = project({
    'echo-room.ts': protocolTemplate,
    'tutti.yaml': scenarioTemplate,
    'forgets.yaml': readFileSync(forgets, 'utf8'),
    'endless.test.ts': endless,
    ...files,
  });
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text);

  const found = failing(powerLoss, '1', ackBeforeSync).failure;
  write('found.json', failureText(found));
  const snippet = await runTutti(folder, 'replay', 'found.json', '--vitest');
  write('found.test.ts', snippet);
  write('fixed.test.ts', snippet.replace("mutant: 'ack-before-sync', ", ''));

  // Its protocol is imported from its file.
  const protocol = loadProtocol(join(folder, 'echo-room.ts'));
  const lossy = simulate(join(folder, 'tutti.yaml'), { protocol, set: ['network.loss=1%'] });
  const echo = { ...shrink(lossy, { runs: 200 }), protocol: 'echo-room.ts' };
  write('echo.json', failureText(echo));
  const ofFile = await runTutti(folder, 'replay', 'echo.json', '--vitest');
  expect(ofFile).toContain("\nimport protocol from './echo-room.ts';\n");
  expect(ofFile).toContain("message: makeMessage('c");
  write('echo.test.ts', ofFile);

  expect(await compile(folder)).toBe('');
  const { passed, failed } = await runTests(folder);
  const cutShort = failed.get('explores too many seeds');
  expect(cutShort).toContain('✗ lost');
  expect(cutShort).toContain('interrupted before all seeds were run');
  expect(cutShort).toContain('vitest ends this test after 3000 ms\nfor more time, write it(name, test, 60000), or set');
  failed.delete('explores too many seeds');

  const titleOf = (signature: string) => `does not violate ${signature}`;
  expect([...failed.keys()].sort()).toEqual([found, echo].map(({ violation }) => titleOf(violation.signature)).sort());
  for (const { violation } of [found, echo]) {
    const complaint = failed.get(titleOf(violation.signature));
    expect(complaint).toContain(`(${violation.property})`);
    expect(complaint).toContain(violation.description);
  }
  expect(passed).toContain(titleOf(found.violation.signature));
  expect(passed).toHaveLength(5);
});
