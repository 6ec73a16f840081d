import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { project, runProgram } from '../../support/user-project.ts';

/** The files that Node loads for these arguments, from the root of the checkout. Node lists them for coverage. */
function loadedFiles(folder: string, ...words: readonly string[]): readonly string[] {
  execFileSync(process.execPath, words, { env: { ...process.env, NODE_V8_COVERAGE: folder } });
  const report = readdirSync(folder).find((name) => name.endsWith('-0.json')) ?? 'the report of the main thread';
  const { result } = JSON.parse(readFileSync(join(folder, report), 'utf8')) as { result: readonly { url: string }[] };
  const root = pathToFileURL(`${resolve('.')}/`).href;
  return result.flatMap(({ url }) => (url.startsWith(root) ? [fileURLToPath(url).slice(resolve('.').length + 1)] : []));
}

/** The file itself, and the files that a bundle is made of. Rolldown names each in a comment. */
function sourcesOf(file: string): readonly string[] {
  if (!file.startsWith('dist/')) return [file];
  return [file, ...(readFileSync(file, 'utf8').match(/(?<=^\/\/ )(?:src|node_modules)\/\S+$/gm) ?? [])];
}

it.each(['contract', 'bytes'])('tutti/%s loads nothing else, so that services can use it', (entry) => {
  const files = loadedFiles(temporaryFolder(), '--input-type=module', '--eval', `import 'tutti/${entry}'`);
  const folder = entry === 'bytes' ? 'contract/bytes' : entry;
  expect(files.filter((file) => !file.startsWith(`dist/${folder}/`) && file !== '[eval1]')).toEqual([]);
  expect(files).toContain(`dist/${folder}/index.js`);
});

it.each(['--version', '--help'])('tutti %s loads no command, and none of the large packages', (option) => {
  const files = loadedFiles(temporaryFolder(), 'dist/cli/main.js', option);
  const sources = files.flatMap(sourcesOf);
  expect(sources).toContain('src/cli/commands.ts');
  expect(
    sources.filter((file) => /^src\/cli\/commands\/|^node_modules\/(?!commander|chalk|damerau)/.test(file)),
  ).toEqual([]);
});

it('tutti run loads only the bundle, the contract, the protocols and three packages', () => {
  const files = loadedFiles(temporaryFolder(), 'dist/cli/main.js', 'run', 'scenarios/protocols/tiny.yaml');
  const expected = /^(dist\/(base|bundle|cli|contract|protocols)|node_modules\/(seedrandom|commander|chalk))\//;
  expect(files.filter((file) => !expected.test(file))).toEqual(['dist/clients/browser/texts.js']);
  expect(files).toContain('dist/protocols/raft-chat/replica/leader.js');
  expect(files).toContain('dist/contract/index.js');
});

it('simulate() loads nothing of explore', () => {
  const program = "import { simulate } from 'tutti'; simulate('scenarios/protocols/tiny.yaml')";
  const files = loadedFiles(temporaryFolder(), '--input-type=module', '--eval', program);
  const sources = files.flatMap(sourcesOf);
  expect(sources).toContain('src/run/run.ts');
  expect(sources.filter((file) => /^src\/search\/(?!totals\/|plan\/|load\/|failures\/)/.test(file))).toEqual([]);
});

/** Prints the paths of the properties that an import adds, removes or replaces, three levels deep. */
const changesByImport = `
import { builtinModules, createRequire } from 'node:module';
const [entry, peer] = process.argv.slice(1);
const require = createRequire(process.cwd() + '/');
const modules = builtinModules.filter((name) => !/^_|wasi|domain|sys|punycode|repl|^node:/.test(name));
const roots = [['globalThis', globalThis], ...modules.map((name) => [name, require(name)])];
function snapshot() {
  const found = new Map();
  const visit = (path, owner, depth) => {
    for (const key of Reflect.ownKeys(owner)) {
      const { value, get } = Reflect.getOwnPropertyDescriptor(owner, key);
      const name = path + '.' + String(key);
      if (depth === 0 || typeof (get ?? value) === 'function') found.set(name, get ?? value);
      if (depth < 2 && Object(value) === value && key !== '_cache') visit(name, value, depth + 1);
    }
  };
  for (const [name, root] of roots) visit(name, root, 0);
  return found;
}
if (peer) await import(peer);
// Node replaces the getters of some globals when they are first read.
for (const [, root] of roots) for (const key of Reflect.ownKeys(root)) try { root[key]; } catch {}
const before = snapshot();
await import(entry);
const after = snapshot();
const names = new Set([...before.keys(), ...after.keys()]);
console.log(JSON.stringify([...names].filter((name) => !Object.is(before.get(name), after.get(name)))));
`;

it.each([
  ['tutti', ''],
  ['tutti/fast-check', 'fast-check'],
  ['tutti/vitest', 'vitest'],
])('importing %s changes no global and no module of Node', (entry, peer) => {
  const words = ['--no-warnings', '--input-type=module', '--eval', changesByImport, entry, peer];
  const changed: string[] = JSON.parse(execFileSync(process.execPath, words, { encoding: 'utf8' }));
  // zod and vitest keep their own state in globals, and the matcher is part of that.
  expect(changed.filter((path) => !/\.__zod_|\.toPass$/.test(path))).toEqual([]);
});

it('traps a nondeterministic call in a protocol that was imported before tutti ran anything', () => {
  const program = `
    import { simulate } from 'tutti';
    import { generateKeySync } from 'node:crypto';
    const boot = () => ({ receive() {}, perform: () => void generateKeySync('aes', { length: 128 }) });
    const layout = () => [{ name: 'c1', role: 'client', boot }];
    const scenario = { protocol: 'lucky', topology: { clients: 1 }, workload: { broadcasts: 1 } };
    console.log(simulate(scenario, { protocol: { name: 'lucky', summary: 'Draws lots.', layout } }).findings[0].description);`;
  const folder = project({ 'lucky.mjs': program }, onTestFinished);
  return expect(runProgram(folder, 'lucky.mjs')).resolves.toContain('crypto.generateKeySync()');
});
