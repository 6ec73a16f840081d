import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { reasonOf } from '../../support/results.ts';
import { simulatedProgram } from '../../support/simulated-program.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** What the program did wrong, each with its line: `12: sentence`. */
function violationsOf(source: string, limits: { handlerMs?: number } = {}): readonly string[] {
  const options = { limits: { events: 10_000, virtualUs: 5_000_000, ...limits } };
  const { simulator, notes } = simulatedProgram(`\n${source}`, {}, options);
  simulator.run();
  const [, description, where] = /^(.*?)(?: \((\S+:\d+)\))?$/.exec(simulator.exhaustedResource ?? '')!;
  return (description ? [{ description, where }] : notes.contractViolations).map(({ description, where = '' }) => {
    const [, line = '?'] = /program\.cjs:(\d+):\d+$/.exec(where) ?? [];
    return `${Number(line) - 1}: ${description}`;
  });
}

describe('a program cannot', () => {
  it.each([
    ['cluster.fork', 'set `count` on the program to run several instances'],
    ['inspector.open', 'turn this feature off in tests'],
    ['worker_threads.Worker', 'do the work in the main thread, or in another program of the scenario'],
  ])('call %s, and touches nothing real', (call, advice) => {
    const file = join(temporaryFolder(), 'real');
    const [module, name] = call.split('.');
    const source = `const { ${name} } = require('node:${module}');\nsetTimeout(() => {\n  ${name}('touch ${file}');\n}, 9);`;
    const exec = '; on Linux, `exec: node program.cjs` in place of `run` allows it';
    expect(violationsOf(source)).toEqual([`3: server calls ${call}, which cannot be simulated; ${advice}${exec}`]);
    expect(existsSync(file)).toBe(false);
  });
});

describe('a program that', () => {
  it.each([
    [
      'loads an addon',
      `process.dlopen({ exports: {} }, '/x/y.node');`,
      /^1: server ends after this error: it may not load the native addon of \/x\/y.node;/,
    ],
    ['throws while it loads', `const a = 1;\nthrow new Error('no settings');`, /^2: server throws Error: no settings$/],
    ['has a syntax error', `const a = 1;\nconst b = = 2;`, /^2: server throws SyntaxError: Unexpected token '='$/],
    [
      'requires a missing package',
      `require('left-pad-for-all');`,
      /^1: server throws Error: Cannot find module 'left-pad-for-all'$/,
    ],
    [
      'opens a missing file',
      `require('node:fs').readFileSync('/x.json');`,
      /^1: server throws Error: ENOENT: no such file .* '\/x.json'$/,
    ],
    [
      'ends with an error',
      `console.log('no database');\nprocess.exit(3);`,
      /: server ends with exit code 3 after it printed "no database"/,
    ],
    [
      'listens on a port that is taken',
      `const { createServer } = require('node:http');\ncreateServer().listen(80);\ncreateServer().listen(80);`,
      /^3: server throws Error: listen EADDRINUSE: address already in use :::80$/,
    ],
  ])('%s is reported with its line', (_what, source, expected) => {
    expect(violationsOf(source)).toEqual([expect.stringMatching(expected)]);
  });

  it.each([
    [
      'never returns',
      `setTimeout(() => {\n  while (true);\n}, 100);`,
      /^2: server does not become idle within 1 s of CPU time \(limits.handler\)$/,
    ],
    [
      'awaits for ever',
      `async function spin(count = 0) {\n  for (;;) await count++;\n}\nspin();`,
      /^[12]: server does not become idle within 1 s of CPU time \(limits.handler\)$/,
    ],
  ])('%s is reported with its line', (_what, source, expected) => {
    expect(violationsOf(source, { handlerMs: 1_000 })).toEqual([expect.stringMatching(expected)]);
  });

  it('keeps more and more buffers is reported', () => {
    const source = `const all = [];\nsetInterval(() => all.push(Buffer.alloc(1e7)), 10);`;
    expect(violationsOf(source)).toEqual([expect.stringContaining('more than 512 MB of buffers')]);
  });

  it('needs more than its key `memory` is reported', () => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'main.cjs'), 'globalThis.all = Array.from({ length: 150 }, () => Array(1e5).fill(0));');
    const { result } = runAlone(folder, 'main.cjs', { program: { memory: '64MB' } });
    expect(reasonOf(result)).toContain('needs more than 64 MB of memory');
  });

  it('leaks memory is reported with its line', () => {
    const source = `const all = [];\nsetTimeout(() => {\n  for (;;) all.push(new Array(1e5).fill(all.length));\n}, 9);`;
    expect(violationsOf(source)).toEqual([
      "3: server needs more than 512 MB of memory; raise the limit with the program's `memory` key",
    ]);
  });
});
