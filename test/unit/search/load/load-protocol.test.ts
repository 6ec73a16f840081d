import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { withForwardSlashes } from '../../../../src/base/files/folders.ts';
import { InvalidTopologyError, type Topology } from '../../../../src/contract/index.ts';
import { InputError } from '../../../../src/scenario/errors.ts';
import { loadProtocol } from '../../../../src/search/load/load-protocol.ts';
import { guard } from '../../../../src/simulator/sandbox/guard.ts';
import { callSite } from '../../../../src/simulator/sandbox/stack-trace.ts';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'tutti-')));
afterAll(() => rmSync(folder, { recursive: true }));

/** Writes a file into the test's own folder. */
function write(name: string, ...lines: readonly string[]): string {
  const file = withForwardSlashes(join(folder, name));
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, lines.join('\n'));
  return file;
}

const fixture = (name: string) => `test/support/fixtures/protocols/${name}.ts`;
const topology: Topology = {
  shards: 1,
  replicas: 1,
  gateways: 0,
  tiers: {},
  clients: 2,
  rooms: [],
  retention: 9,
  settings: {},
};
const sound = "export default { name: 'a', summary: 'b', layout: () => [] };";

/** What loading a file fails with. */
function failure(file: string): InputError {
  try {
    loadProtocol(file);
  } catch (error) {
    if (error instanceof InputError) return error;
    throw error;
  }
  throw new Error(`loading ${file} should fail with an InputError`);
}

describe('a valid protocol file', () => {
  it('gives its protocol, without contract violations', () => {
    const { protocol, contractViolations } = loadProtocol(fixture('relay'));
    expect(contractViolations).toEqual([]);
    expect(protocol?.layout(topology).map(({ name }) => name)).toEqual(['s1', 'c1', 'c2']);
  });

  it('shares this package: its InvalidTopologyError is ours', () => {
    const { protocol } = loadProtocol(fixture('relay'));
    expect(() => protocol?.layout({ ...topology, shards: 2 })).toThrow(InvalidTopologyError);
  });

  it.each(['loops-in-handler', 'sends-to-nobody', 'mutates-packet', 'reads-file'])(
    'is accepted if only its handlers break rules: %s',
    (name) => {
      expect(loadProtocol(fixture(name))).toMatchObject({ protocol: { name }, contractViolations: [] });
    },
  );

  it.each([
    ['a.mjs', sound],
    ['a.js', sound],
    ['a.mts', 'enum Kind { a }', sound.replace("'a'", 'Kind[Kind.a] as string')],
    ['plain.js', "module.exports = { name: 'a', summary: 'b', layout: () => [] };"],
    ['plain.cjs', "module.exports = { name: 'a', summary: 'b', layout: () => [] };"],
    [
      'imports.ts',
      "import { crc32c } from 'tutti/bytes';",
      "import { makeMessage } from 'tutti/contract';",
      sound.replace("'a'", "makeMessage('a', String(crc32c(new Uint8Array(0)))).id"),
    ],
    ['instance.ts', "export default new (class { name = 'a'; summary = 'b'; layout() { return []; } })();"],
  ])('may be %s', (name, ...lines) => {
    expect(loadProtocol(write(name, ...lines)).protocol?.name).toBe('a');
  });

  it('is evaluated again each time, with its imports', () => {
    write('parts/name.ts', "export const name: string = 'first';");
    const file = write('again.ts', "import { name } from './parts/name.ts';", sound.replace("'a'", 'name'));
    expect(loadProtocol(file).protocol?.name).toBe('first');
    write('parts/name.ts', "export const name: string = 'second';");
    expect(loadProtocol(file).protocol?.name).toBe('second');
  });

  it('is reloaded without the state of its modules', () => {
    write('parts/count.ts', 'let count = 0;', 'export const next = (): number => ++count;');
    const name = "name: 'a' + next()";
    const file = write('counting.ts', "import { next } from './parts/count.ts';", sound.replace("name: 'a'", name));
    const { protocol, reloadProtocol } = loadProtocol(file);
    expect([protocol, reloadProtocol('1')(), reloadProtocol('1')()].map((given) => given?.name)).toEqual([
      'a1',
      'a1',
      'a1',
    ]);
  });

  it('is reloaded from the code that was compiled first', () => {
    write('edited/name.ts', "export const name = 'first';");
    const file = write('edited/main.ts', "import { name } from './name.ts';", sound.replace("'a'", 'name'));
    const { reloadProtocol } = loadProtocol(file);
    write('edited/name.ts', "export const name = 'second';");
    expect(reloadProtocol('1')().name).toBe('first');
  });

  it('shares a module between its importers, with live bindings and through a cycle', () => {
    write('shared/count.ts', "import './main.ts';", 'export let count = 0;', 'export const add = () => count++;');
    write('shared/other.ts', '#!/usr/bin/env node', "import { add } from './count';", 'add();');
    const imports = "import { add, count } from './count.ts'; import './other.ts';";
    const file = write('shared/main.ts', imports, sound.replace("'a'", "[count, add(), count].join('-')"));
    expect(loadProtocol(file).reloadProtocol('1')().name).toBe('1-1-2');
  });

  it('is evaluated again each time if it is CommonJS, too', () => {
    const lines = (name: string) => `module.exports = { name: '${name}', summary: 'b', layout: () => [] };`;
    const file = write('again.js', lines('first'));
    expect(loadProtocol(file).protocol?.name).toBe('first');
    write('again.js', lines('second'));
    expect(loadProtocol(file).protocol?.name).toBe('second');
  });

  it('has its own lines and columns in errors', () => {
    const file = write(
      'places.ts',
      'interface Gone { a: number }',
      'type AlsoGone =',
      '  | Gone;',
      "export default { name: 'a', summary: 'b', layout(): never[] {",
      "  const what: AlsoGone = { a: 1 };  if (what.a as unknown) throw  new RangeError('x');",
      '  return [];',
      '} };',
    );
    const { protocol } = loadProtocol(file);
    let thrown: unknown;
    try {
      protocol?.layout(topology);
    } catch (error) {
      thrown = error;
    }
    expect(callSite(thrown)).toBe(`${file}:5:67`);
  });
});

describe('a banned call by module code', () => {
  it('is a contract violation, even if the module throws', () => {
    expect(loadProtocol(fixture('file-at-load'))).toEqual({
      files: [expect.stringContaining('file-at-load.ts'), expect.stringContaining('relay.ts')],
      protocol: undefined,
      reloadProtocol: expect.any(Function),
      fingerprint: expect.stringMatching(/^[0-9a-f]{16}$/),
      contractViolations: [
        {
          check: 'banned',
          description: expect.stringMatching(/^calls fs\.existsSync\(\); /),
          where: `${fixture('file-at-load')}:5:38`,
          origin: { file: 'file-at-load.ts' },
        },
      ],
    });
  });

  it('is a contract violation, even if the error is caught', () => {
    const { protocol, contractViolations } = loadProtocol(fixture('swallowed-file-at-load'));
    expect(protocol?.name).toBe('swallowed-file-at-load');
    expect(contractViolations).toMatchObject([
      {
        check: 'banned',
        description: expect.stringMatching(/^calls fs\.existsSync\(\); /),
        where: `${fixture('swallowed-file-at-load')}:7:27`,
      },
    ]);
  });

  it.each([
    ["import { readFileSync } from 'node:fs';", "readFileSync('x');", 'calls fs.readFileSync()', '2:13'],
    ["import fs from 'fs';", 'fs.statSync(".");', 'calls fs.statSync()', '2:4'],
    ["const v8 = require('v8');", 'v8.getHeapStatistics();', 'calls v8.getHeapStatistics()', '2:4'],
    ['export const x: number =', '  [1].map(process.exit)[0];', 'calls process.exit()', '2:7'],
  ])('is found behind %s', (first, second, description, place) => {
    const file = write('banned.ts', first, second, sound);
    expect(loadProtocol(file).contractViolations).toMatchObject([
      { check: 'banned', description: expect.stringContaining(`${description}; `), where: `${file}:${place}` },
    ]);
  });

  it('is found in the first line, and in a module that the file imports', () => {
    const imported = write('parts/code.ts', '  export const code: number = process.exit();');
    const file = write('imports.ts', "import { code } from './parts/code.ts';", 'code.toFixed();', sound);
    expect(loadProtocol(file).contractViolations).toMatchObject([{ where: `${imported}:1:39` }]);
  });

  it('leaves the guard off and empty', () => {
    loadProtocol(fixture('file-at-load'));
    expect(guard).toEqual({ isGuarding: false, isRecording: false, contractViolations: [] });
  });
});

describe('an invalid protocol file', () => {
  it.each([
    ['nowhere.ts', 'nowhere.ts: there is no such file or folder'],
    ['README.md', 'README.md: is not a TypeScript or JavaScript file'],
    [fixture('no-default-export'), `${fixture('no-default-export')}: has no default export`],
    [
      fixture('wrong-shape'),
      `${fixture('wrong-shape')}: the protocol's \`layout\` must be a function of the topology, but is missing`,
    ],
    [
      fixture('throws-at-load'),
      `${fixture('throws-at-load')}:5:48: throws while it is loaded: ` +
        "TypeError: Cannot read properties of undefined (reading 'value')",
    ],
  ])('%s', (file, message) => {
    expect(failure(file).message.split('\n')).toEqual([message, expect.stringMatching(/^ {2}\w/)]);
  });

  it('is refused if its module code does not return', () => {
    expect(() => loadProtocol(fixture('loops-at-load'), { timeLimitMs: 200 })).toThrow(
      `${fixture('loops-at-load')}: loading this file takes longer than 200 ms`,
    );
    expect(guard.isGuarding).toBe(false);
    expect(loadProtocol(fixture('relay')).protocol?.name).toBe('relay');
  });

  it.each([
    [['const a = 1;', '  const b = = 2;'], ':2:13: syntax error: Expression expected'],
    [['const a = await 1;'], ':1:11: a protocol cannot `await` at the top level'],
    [['const a = 1;', 'const b = await 1;'], ':2:11: a protocol cannot `await` at the top level'],
    [["import { x } from './missing.ts';", 'x();'], ":1:19: cannot find module './missing.ts'"],
    [["import x from 'no-such-package';", 'x();'], ":1:15: cannot find module 'no-such-package'"],
    [["throw 'text';"], ': throws while it is loaded: "text"'],
    [['throw undefined;'], ': throws while it is loaded: undefined'],
    [['const x = null as unknown as { y: 1 }; x.y;'], ':1:42: throws while it is loaded: TypeError: Cannot read'],
  ])('names the place: %s', (lines, message) => {
    const file = write('broken.ts', ...lines, sound);
    expect(failure(file).message).toContain(`${file}${message}`);
  });

  it('names the place in a module that it imports', () => {
    const imported = write('parts/broken.ts', 'export const a = = 1;');
    const file = write('imports-broken.ts', "import { a } from './parts/broken.ts';", 'a;', sound);
    expect(failure(file).message).toBe(`${imported}:1:18: syntax error: Expression expected\n  correct the syntax`);
  });
});

it('says which entry points a protocol may import', () => {
  const { message } = failure(
    write('imports-tutti.ts', "import { makeMessage } from 'tutti';", "makeMessage('a', 'b');"),
  );
  expect(message).toMatch(/imports-tutti\.ts:1:\d+: .*a protocol imports 'tutti\/contract'/);
});
