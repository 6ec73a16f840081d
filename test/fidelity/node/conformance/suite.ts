/** A copy of Node's tests with our stand-in for their helper module, and the ways to choose and run them. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { linesOf, runAlone } from '../../../support/single-program.ts';

const standIn = 'test/fidelity/node/conformance/common';
const hashOf = (text: string) => createHash('sha256').update(text).digest('hex');

/** Returns the root of the copy. Later calls use it again, because the fixtures are large. */
export function copySuite(folder: string): string {
  const tests = resolve(folder, fs.existsSync(join(folder, 'parallel')) ? '.' : 'test');
  const version = hashOf(tests + fs.readFileSync(join(standIn, 'index.cjs'), 'utf8')).slice(0, 12);
  const root = join(tmpdir(), `tutti-conformance-${version}`);
  if (fs.existsSync(root)) return root;
  const draft = fs.mkdtempSync(root);
  for (const part of ['common', 'fixtures', 'parallel', 'es-module']) {
    fs.cpSync(join(tests, part), join(draft, 'test', part), { recursive: true, verbatimSymlinks: true });
  }
  fs.cpSync(standIn, join(draft, 'test/common'), { recursive: true });
  fs.writeFileSync(join(draft, 'test/common/index.js'), "module.exports = require('./index.cjs');\n");
  fs.writeFileSync(join(draft, 'package.json'), '{}');
  fs.mkdirSync(join(draft, 'node_modules'));
  fs.renameSync(draft, root);
  return root;
}

export function moduleOf(test: string): string {
  return test.startsWith('es-module') ? 'es-module' : (basename(test).split(/[-.]/)[1] ?? '');
}

/** Signs of flags, internals, further processes or threads, UDP and the internet. */
const notPublic =
  /\/\/ Flags:|internal\/|internalBinding|process\.binding|\._handle\b|child_process|spawnPromisified|worker_threads|['":](cluster|dgram)['"]|common\/internet/;

/** The tests that use public interfaces only. */
export function publicTests(root: string, filter: RegExp): string[] {
  return ['parallel', 'es-module']
    .flatMap((part) => fs.readdirSync(join(root, 'test', part)).map((name) => `${part}/${name}`))
    .filter((test) => /\/test-.*js$/.test(test) && filter.test(test))
    .filter((test) => !notPublic.test(fs.readFileSync(join(root, 'test', test), 'utf8')));
}

export function shuffle(tests: readonly string[], seed: string): string[] {
  return tests.toSorted((a, b) => (hashOf(`${seed} ${a}`) < hashOf(`${seed} ${b}`) ? -1 : 1));
}

function failureIn(lines: readonly string[]): string | undefined {
  const failure = lines.find((line) => line.startsWith('@@FAIL'));
  return failure ?? (lines.includes('@@PASS') ? undefined : 'does not end with exit code 0');
}

export function passesOnNode(root: string, test: string): boolean {
  const options = { cwd: root, env: { TZ: 'UTC' }, encoding: 'utf8', timeout: 20_000 } as const;
  const { status, stdout } = spawnSync(process.execPath, [join('test', test)], options);
  fs.rmSync(join(root, 'test/.tmp.0'), { recursive: true, force: true });
  return status === 0 && failureIn(linesOf(stdout)) === undefined;
}

/** `failure` is undefined if the test passes. */
export function simulateTest(root: string, test: string): { failure: string | undefined; details: string } {
  try {
    const { lines, result } = runAlone(root, join('test', test));
    const [violation] = result.findings;
    const details = [...lines.slice(-30), JSON.stringify(violation ?? result.questions, null, 1)].join('\n');
    return { failure: violation?.description ?? failureIn(lines), details };
  } catch (error) {
    return { failure: `tutti throws ${error}`, details: String((error as Error).stack) };
  }
}
