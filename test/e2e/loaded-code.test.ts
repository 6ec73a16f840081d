import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../support/temporary-folder.ts';

/** The files that Node loads for these arguments, from the root of the checkout. Node lists them for coverage. */
function loadedFiles(folder: string, ...words: readonly string[]): readonly string[] {
  execFileSync(process.execPath, words, { env: { ...process.env, NODE_V8_COVERAGE: folder } });
  const [report = ''] = readdirSync(folder);
  const { result } = JSON.parse(readFileSync(join(folder, report), 'utf8')) as { result: readonly { url: string }[] };
  const root = pathToFileURL(`${resolve('.')}/`).href;
  return result.flatMap(({ url }) => (url.startsWith(root) ? [fileURLToPath(url).slice(resolve('.').length + 1)] : []));
}

it.each(['contract', 'bytes'])('tutti/%s loads nothing else, so that services can use it', (entry) => {
  const files = loadedFiles(temporaryFolder(), '--input-type=module', '--eval', `import 'tutti/${entry}'`);
  const folder = entry === 'bytes' ? 'contract/bytes' : entry;
  expect(files.filter((file) => !file.startsWith(`dist/${folder}/`) && file !== '[eval1]')).toEqual([]);
  expect(files).toContain(`dist/${folder}/index.js`);
});

it.each(['--version', '--help'])('tutti %s loads no command, and none of the large packages', (option) => {
  const files = loadedFiles(temporaryFolder(), 'dist/cli/main.js', option);
  expect(files).toContain('dist/cli/commands.js');
  expect(files.filter((file) => /^dist\/cli\/commands\/|^node_modules\/(?!commander|chalk)/.test(file))).toEqual([]);
});

it.each([
  ['tutti run', ['dist/cli/main.js', 'run', 'scenarios/tiny.yaml']],
  [
    'simulate()',
    ['--input-type=module', '--eval', "import { simulate } from 'tutti'; simulate('scenarios/tiny.yaml')"],
  ],
])('%s loads nothing of explore', (_, words) => {
  const files = loadedFiles(temporaryFolder(), ...words);
  expect(files).toContain('dist/run/run.js');
  expect(files.filter((file) => /^dist\/search\/(?!batch|chaos)/.test(file))).toEqual([]);
});
