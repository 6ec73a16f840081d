import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

function onNode(version: string, ...words: string[]) {
  const pretend = `data:text/javascript,Object.defineProperty(process.versions, 'node', { value: '${version}' })`;
  return spawnSync(process.execPath, ['--import', pretend, ...words], { encoding: 'utf8' });
}

const refusal = (version: string) => `tutti needs Node 26.15 or newer; this is Node ${version}.\n`;

it.each(['24.21.0', '26.9.0', '26.14.9'])('the command and the build refuse Node %s in one line', (version) => {
  for (const script of ['dist/cli/main.js', '.ci/build.mjs'])
    expect(onNode(version, script, '--version')).toMatchObject({ status: 2, stdout: '', stderr: refusal(version) });
});

it.each(['26.15.0', '26.100.0', '27.0.0'])('the command runs on Node %s', (version) => {
  expect(onNode(version, 'dist/cli/main.js', '--version')).toMatchObject({ status: 0, stderr: '' });
});

it.each(['tutti', 'tutti/vitest', 'tutti/fast-check'])('%s refuses an older Node when it is imported', (entry) => {
  const { stderr } = onNode('24.21.0', '--input-type=module', '--eval', `import '${entry}'`);
  expect(stderr).toContain(`Error: ${refusal('24.21.0')}`);
});
