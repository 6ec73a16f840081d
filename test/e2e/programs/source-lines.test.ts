/** A write gets the line that has caused it, or none. Each write carries a marker that stands on that line. */
import { readFileSync, symlinkSync, utimesSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { transformSync } from '@swc/wasm';
import { describe, expect, it } from 'vitest';
import { runCase, traceOf } from '../../../src/run/index.ts';
import { explainableRun, withEvidence } from '../../../src/search/load/explainable-run.ts';
import { type PreparedScenario, prepare } from '../../../src/search/load/prepare.ts';
import type { TraceEntry } from '../../../src/simulator/index.ts';
import { statedOptions } from '../../support/run-options.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { outputOf } from '../../support/trace.ts';

/** By marker: the name of the file if the write has the line of its marker, or else `none` or the wrong line. */
function linesOfWrites(folder: string, programs: object): Record<string, string> {
  const operations = [{ at: '30s', node: 'main', command: 'end' }];
  const text = JSON.stringify({ programs, workload: { broadcasts: 0 }, operations });
  const prepared = prepare({ file: join(folder, 'tutti.yaml'), text });
  if ('errors' in prepared) throw new Error(prepared.errors[0]?.message);
  const options = statedOptions(prepared);
  const recorded = runCase({ ...options, describes: true }, 'unjudged').details;
  expect(recorded.digest).toBe(runCase(options, 'unjudged').details.digest);
  const verdicts = traceOf(recorded).entries.flatMap((entry) =>
    markersOf(entry).map((marker) => [marker, verdictOf(marker, entry)]),
  );
  return Object.fromEntries(verdicts);
}

function markersOf(entry: TraceEntry): readonly string[] {
  const isSent = entry.what === 'socket' && entry.name === 'write';
  const isStored = entry.what === 'disk' && entry.name === 'write';
  const bytes = isSent ? entry.detail.bytes : isStored && entry.diskArguments.at(-1);
  if (!(bytes instanceof Uint8Array)) return [];
  const text = Buffer.from(bytes).toString('latin1');
  // The server quotes the path of a request that it does not know.
  const pattern = text.includes('Cannot GET') ? /(?<=MARK%2D)[a-z-]+/g : /(?<=MARK-)[a-z-]+/g;
  return text.match(pattern) ?? [];
}

function verdictOf(marker: string, { source }: TraceEntry): string {
  if (source === undefined) return 'none';
  const text = readFileSync(source.file, 'utf8').split('\n')[source.line - 1];
  return new RegExp(`MARK-${marker}['\`]`).test(text ?? '') ? source.file.replace(/.*\//, '') : `wrong: ${text}`;
}

it('each kind of write has its line or none, and the run stays the same', () => {
  const run = './writes.mjs';
  const programs = { server: { run, args: ['server'] }, main: { run, args: ['main'], after: ['server'] } };
  const right = 'writes.mjs';
  expect(linesOfWrites('test/support/fixtures/programs/source-lines', programs)).toEqual({
    express: right,
    'http-write': right,
    'http-request': right,
    fetch: right,
    ws: right,
    'socket-io': right,
    ioredis: right,
    scheduled: right,
    'before-connect': right,
    backpressure: right,
    tls: right,
    'fs-sync': right,
    'fs-promises': right,
    'fs-callback': right,
    'file-handle': right,
    stream: right,
    timer: 'none',
    'after-next': 'none',
    'ioredis-offline': 'none',
    'corked-first': 'none',
    'corked-second': 'none',
    'batch-first': 'none',
    'batch-second': 'none',
    'socket-io-queued': 'none',
    'stream-queued': 'none',
    'behind-backpressure': 'none',
  });
});

it('a program cannot tell whether its source lines are recorded', () => {
  const { lines, result, runOptions } = runAlone('test/support/fixtures/programs/source-lines', 'observer.cjs');
  expect(lines.at(-1), result.findings[0]?.description).toMatch(/done$/);
  const outputWith = (describes: boolean) =>
    traceOf(runCase({ ...runOptions, describes, keepsTrace: true }, 'unjudged').details).entries.flatMap(
      (entry) => outputOf(entry) ?? [],
    );
  expect(outputWith(true)).toEqual(outputWith(false));
});

it('a finding says why it lacks source lines', () => {
  const source = `(async () => await null)();
    require('node:v8').promiseHooks.onBefore(() => console.log('a promise that V8 has made for a hook'));
    setTimeout(() => process.exit(1), 5);`;
  const { system, case: given } = runAlone(temporaryFolder({ 'main.cjs': source }), 'main.cjs').runOptions;
  expect(withEvidence(explainableRun({ system: system as PreparedScenario, case: given })).evidence?.missing).toMatch(
    /^source lines, .* behaves differently/,
  );
});

describe('compiled code', () => {
  const source = `import { appendFileSync } from 'node:fs';
    interface Unused {
      readonly field: string;
    }

    function store(): void {
      appendFileSync('log', 'MARK-store');
    }
    store();`;

  const compiled = transformSync(source, {
    sourceMaps: true,
    module: { type: 'commonjs' },
    jsc: { target: 'es2022', parser: { syntax: 'typescript' } },
  });
  const mapWith = (fields: object) =>
    JSON.stringify({ ...JSON.parse(compiled.map!), sources: ['../src/main.ts'], sourcesContent: undefined, ...fields });
  const filesWith = (map: string) => ({
    'src/main.ts': source,
    'dist/main.js': `${compiled.code}\n//# sourceMappingURL=main.js.map`,
    'dist/main.js.map': map,
  });
  const lineIn = (folder: string, run = './dist/main.js') => linesOfWrites(folder, { main: { run } }).store;

  it('TypeScript that tutti compiles', () => {
    expect(lineIn(temporaryFolder({ 'main.ts': source }), './main.ts')).toBe('main.ts');
  });

  it('a map in a file, and an inline map', () => {
    expect(lineIn(temporaryFolder(filesWith(mapWith({}))))).toBe('main.ts');
    const url = `data:application/json;base64,${Buffer.from(mapWith({})).toString('base64')}`;
    const inline = { 'src/main.ts': source, 'dist/main.js': `${compiled.code}\n//# sourceMappingURL=${url}` };
    expect(lineIn(temporaryFolder(inline))).toBe('main.ts');
  });

  it("webpack's names of sources", () => {
    expect(lineIn(temporaryFolder(filesWith(mapWith({ sources: ['webpack://chat/./src/main.ts'] }))))).toBe('main.ts');
  });

  it('a source that was edited after the build has no line', () => {
    const edited = source.replace('      append', "      appendFileSync('other', '');\n      append");
    const withContent = { ...filesWith(mapWith({ sourcesContent: [source] })), 'src/main.ts': edited };
    expect(lineIn(temporaryFolder(withContent))).toBe('none');
    const folder = temporaryFolder({ ...filesWith(mapWith({})), 'src/main.ts': edited });
    utimesSync(join(folder, 'dist/main.js'), 1_000, 1_000);
    expect(lineIn(folder)).toBe('none');
  });

  it('a bundle without a map has no line', () => {
    const bundle = `// node_modules/store/index.js\n${compiled.code}`;
    expect(lineIn(temporaryFolder({ 'dist/main.js': bundle }))).toBe('none');
  });

  it.skipIf(process.platform === 'win32')('a map cannot name a file outside the project', () => {
    const outside = resolve(temporaryFolder({ 'main.ts': source }), 'main.ts');
    expect(lineIn(temporaryFolder(filesWith(mapWith({ sources: [outside] }))))).toBe('none');
    const folder = temporaryFolder(filesWith(mapWith({ sources: ['../link.ts'] })));
    symlinkSync(outside, join(folder, 'link.ts'));
    expect(lineIn(folder)).toBe('none');
  });
});
