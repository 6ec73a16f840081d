import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { withForwardSlashes } from '../../src/base/files/folders.ts';
import {
  cyclicImports,
  type Exemption,
  importsByFolder,
  inspect,
  layersIn,
  sourcesIn,
  upwardImports,
} from '../support/architecture.ts';

/** Each a decision; an exemption that exempts nothing fails the test. */
const exemptions: readonly Exemption[] = [
  exempt('src/simulator/sandbox/switches.ts', 'globalThis', 'finds the functions that it replaces'),
  exempt('src/simulator/sandbox/bans.ts', 'Object.getOwnPropertyNames', 'replaces each function, in any order'),
  ...['contract/disk', 'contract/durable-log', 'contract/stable-storage', 'simulator/runtime/awaitables'].map((name) =>
    exempt(`src/${name}.ts`, 'Promise', 'runs inside protocol code, which gets the simulated one'),
  ),
  ...[
    'contract/peers',
    'contract/process',
    'contract/protocol',
    'simulator/sandbox/guard',
    'simulator/sandbox/time-limit',
  ].map((name) => exempt(`src/${name}.ts`, 'Promise', 'names only the type')),
  exempt('src/simulator/runtime/awaitables.ts', 'globalThis', 'recognizes the timers that `promisify` is given'),
  exempt('src/simulator/runtime/promise.ts', 'Promise', 'recognizes a real promise, to refuse it'),
  exempt('src/simulator/runtime/clocks.ts', 'Date', 'converts simulated times, and reads no clock'),
  exempt('src/simulator/runtime/globals.ts', 'globalThis', 'installs the simulated globals'),
  ...['Object.entries', 'Object.keys'].map((what) =>
    exempt('src/simulator/runtime/globals.ts', what, 'installs them in any order'),
  ),
  ...['imports node:crypto', 'crypto'].map((what) =>
    exempt('src/simulator/sandbox/bans.ts', what, 'names only the type'),
  ),
  ...['globals', 'jobs'].map((name) =>
    exempt(`src/simulator/runtime/${name}.ts`, 'queueMicrotask', 'is the name of the simulated function'),
  ),
  ...['setTimeout', 'setInterval', 'setImmediate', 'clearTimeout'].map((name) =>
    exempt('src/simulator/runtime/timers.ts', name, 'is the name of the simulated function'),
  ),
  ...['machine', 'timers'].map((name) =>
    exempt(`src/simulator/runtime/${name}.ts`, 'process', 'is the name of a simulated process'),
  ),
  ...['log', 'error'].map((name) =>
    exempt('src/simulator/runtime/machine.ts', `prints or exits: console.${name}`, 'is the output of protocol code'),
  ),
  exempt('src/simulator/runtime/modules.ts', 'globalThis', 'hides the globals that an earlier run has added'),
  exempt('src/simulator/runtime/modules.ts', 'Reflect.ownKeys', 'finds those globals, in any order'),
  exempt('src/simulator/runtime/modules.ts', 'Object.entries', 'lists the helpers of the compiler, in any order'),
  exempt('src/simulator/sandbox/time-limit.ts', 'performance', 'ends a batch of events; no run depends on where'),
  exempt('src/base/platform/abortable.ts', 'prints or exits: process.exit', 'completes the end of a worker thread'),
  exempt('src/simulator/sandbox/builtins.ts', 'globalThis', 'undoes changes of what all code shares'),
  exempt('src/simulator/sandbox/builtins.ts', 'process', 'undoes changes of how the program ends'),
  ...['stdout', 'stderr', 'exitCode'].map((name) =>
    exempt('src/simulator/sandbox/builtins.ts', `prints or exits: process.${name}`, 'undoes changes of it'),
  ),
  exempt(
    'src/simulator/digest/seal.ts',
    'Object.getOwnPropertyNames',
    'looks for what no packet may hold, in any order',
  ),
  exempt(
    'src/simulator/digest/seal.ts',
    'for…in',
    'sums over the properties of a packet, which gives the same in any order',
  ),
  exempt('src/simulator/digest/seal.ts', 'Object.keys', 'sums over the properties of a packet, as above'),
  ...['explain/trace/state-changes', 'explain/conflict/excerpt', 'explain/graph/states'].map((name) =>
    exempt(`src/${name}.ts`, 'Object.entries', 'shows a state in the order in which its author wrote it'),
  ),
  exempt('src/simulator/nodes/state-snapshot.ts', 'Object.keys', 'copies a state in that order too'),
  exempt('src/simulator/network/transport.ts', 'for…in', 'sums the sizes of properties, as above'),
  exempt('src/run/counters/packet-counter.ts', 'for…in', 'looks for bytes in a packet, in any order'),
  exempt('src/programs/node/thread/process.ts', 'prints or exits: process.exitCode', 'is the process of a program'),
  exempt(
    'src/clients/user/client.ts',
    'prints or exits: console.log',
    'runs in a client program, whose output reports quote',
  ),
  ...['tabs', 'simulation'].map((name) =>
    exempt(`src/clients/browser/${name}.ts`, 'prints or exits: console.log', 'runs in a client program, as above'),
  ),
  exempt('src/search/gate/base-process.ts', 'prints or exits: process.exit', 'is a process that ends with its parent'),
  exempt('src/api/vitest.ts', 'prints or exits: console.log', 'a matcher has no other way to report a pass'),
  exempt('src/contract/bytes/format.ts', 'Object.entries', 'writes fields in the order of their table'),
  exempt('src/contract/bytes/format.ts', 'Object.keys', 'numbers kinds in the order of their table'),
  exempt('src/contract/bytes/plain-value.ts', 'Object.keys', 'stores the keys of an object in their order'),
  exempt('src/contract/peers.ts', 'Object.entries', 'keeps tiers and mutants in the order of their tables'),
  exempt('src/checker/messages/reasons.ts', 'Object.keys', 'lists the rows of a table in their order'),
  exempt('src/contract/observer.ts', 'Object.keys', 'lists the rows of a table in their order'),
  exempt(
    'src/explain/trace/describe.ts',
    'Object.entries',
    'prints a packet in the order in which its author wrote it',
  ),
  exempt('src/run/mentions.ts', 'Object.values', 'asks whether a packet mentions an id anywhere'),
  exempt('src/explain/graph/states.ts', 'Object.values', 'asks whether any list of a state has a message twice'),
  exempt('src/explain/rows/packets.ts', 'Object.entries', 'prints a packet in the order in which its author wrote it'),
  exempt('src/explain/rows/packets.ts', 'Object.values', 'asks whether any field of a record has bytes'),
  exempt('src/run/trace.ts', 'Object.entries', 'names the changed settings in the order of the case'),
  exempt('src/run/setup/simulator-config.ts', 'Object.entries', 'completes settings by name'),
  exempt('src/run/facts/unmet.ts', 'Object.entries', 'reports counts in the order of the scenario file'),
  exempt('src/protocols/raft-chat/mutants.ts', 'Object.entries', 'makes each mutant of a table'),
  exempt('src/scenario/values/fields.ts', 'Object.keys', 'lists keys in the order of the schema'),
  exempt('src/scenario/schema.ts', 'Object.entries', 'lists keys in the order of the schema'),
  exempt('src/scenario/case-data.ts', 'Object.entries', 'prints keys in the order in which it lists them'),
  exempt('src/run/setup/run-setup.ts', 'Object.keys', 'asks whether a name is that of a tier'),
  exempt('src/base/cut.ts', 'Intl', 'finds the ends of characters for display, with a fixed locale'),
  exempt('src/base/shell.ts', 'globalThis', 'quotes commands for the shell of the real machine'),
  exempt('src/scenario/start-date.ts', 'Date', 'converts a stated date in UTC, and reads no clock'),
  exempt('src/scenario/checks.ts', 'Object.values', 'asks whether any argument of a command names a room'),
  exempt('src/checker/stable-copies.ts', 'Object.values', 'sums the parts of a value, in any order'),
  exempt('src/checker/stable-copies.ts', 'Object.keys', 'sums the parts of a value, as above'),
  exempt('src/checker/key-phrases.ts', 'Object.keys', 'lists checks in the order of their tables'),
  exempt('src/checker/properties.ts', 'Object.entries', 'lists checks in the order of their tables'),
];

function exempt(path: string, what: string, because: string): Exemption {
  return { path, what, because };
}

const layers = layersIn(readFileSync('src/README.md', 'utf8'));

describe('the architecture', () => {
  const files = sourcesIn('src');
  const { breaches, idle } = inspect(files, layers, exemptions);

  it('keeps its rules', () => {
    expect(breaches.map(({ path, line, what }) => `${path}:${line} ${what}`)).toEqual([]);
  });

  it('has exactly the folders and imports of the table in src/README.md', () => {
    const documented = new Map([...layers].map(([folder, imports]) => [folder, new Set(imports)]));
    expect(importsByFolder(files, layers)).toEqual(documented);
  });

  it('imports only lower layers', () => {
    expect(upwardImports(layers)).toEqual([]);
    expect(upwardImports(new Map(layers).set('scenario', ['run']))).toEqual(['scenario imports run']);
  });

  it('keeps the layers of each top-level folder together, so that those folders have an order too', () => {
    const folders = Array.from(layers.keys(), (layer) => layer.split('/')[0]);
    expect(folders.filter((folder, index) => folder !== folders[index - 1])).toEqual([...new Set(folders)]);
  });

  it('has no cycle among the subfolders and files of a folder', () => {
    expect(cyclicImports(files, layers)).toEqual([]);
  });

  it('exempts nothing that needs no exemption', () => {
    expect(idle).toEqual([]);
  });

  it('has only the documented folders in test/, and no loose files', () => {
    const guide = readFileSync('.github/CONTRIBUTING.md', 'utf8');
    const documented = Array.from(guide.matchAll(/^\| `test\/([\w-]+)[`/]/gm), ([, name]) => name);
    const present = readdirSync('test').filter((name) => !name.startsWith('.') && name !== 'vitest.config.ts');
    expect(present.sort()).toEqual([...new Set(documented)].sort());
  });
});

/** What the checker says of one planted file. */
function said(path: string, text: string): string[] {
  return inspect([{ path, text }], layers).breaches.map(({ rule, line, what }) => `${line} ${rule}: ${what}`);
}

describe('the checker sees', () => {
  it('a cycle of subfolders, although no file reaches itself', () => {
    const files = [
      { path: 'src/run/index.ts', text: `import './a/one.ts';` },
      { path: 'src/run/a/one.ts', text: `import type { B } from '../b/deep/one.ts'; import '../result.ts';` },
      { path: 'src/run/b/two.ts', text: `import '../own.ts';` },
    ];
    expect(cyclicImports(files, layers)).toEqual([]);
    expect(cyclicImports([...files, { path: 'src/run/own.ts', text: `import './a/two.ts';` }], layers)).toEqual([
      'run/a/one.ts imports run/b/deep/one.ts',
      'run/b/two.ts imports run/own.ts',
      'run/own.ts imports run/a/two.ts',
    ]);
  });

  it.each(['run', 'checker', 'judge'])('that %s imports explain, even if the table allows it', (folder) => {
    const planted = { path: `src/${folder}/x.ts`, text: `import type { Y } from '../explain/y.ts';` };
    const { breaches } = inspect([planted], new Map(layers).set(folder, ['explain']));
    expect(breaches.map(({ what }) => what)).toEqual(['imports explain/y.ts']);
  });

  it.each([
    [
      'src/protocols/raft-chat/client.ts',
      `import { x } from '../../simulator/node.ts';`,
      '1 imports: imports simulator/node.ts',
    ],
    [
      'src/protocols/raft-chat/client.ts',
      `import type { X } from '../../simulator/node.ts';`,
      '1 imports: imports simulator/node.ts',
    ],
    ['src/protocols/raft-chat/a.ts', `import '../newsfeed/b.ts';`, '1 imports: imports protocols/newsfeed/b.ts'],
    ['src/simulator/nodes/node.ts', `import { x } from '../../checker/x.ts';`, '1 imports: imports checker/x.ts'],
    ['src/simulator/nodes/node.ts', `export * from '../../run/x.ts';`, '1 imports: imports run/x.ts'],
    ['src/checker/x.ts', `export { type Y } from '../simulator/x.ts';`, '1 imports: imports simulator/x.ts'],
    ['src/scenario/faults/kinds/x.ts', `import type { Y } from '../../y.ts';`, '1 imports: imports scenario/y.ts'],
    ['src/run/x.ts', `type X = import('../search/y.ts').Y;`, '1 imports: imports search/y.ts'],
    ['src/cli/x.ts', `import type { Execution } from '../run/execution.ts';`, '1 imports: imports run/execution.ts'],
    ['src/run/index.ts', `export * from './execution.ts';`, '1 imports: imports run/execution.ts'],
    ['src/run/x.ts', `import '../index.ts';`, '1 imports: imports index.ts'],
    ['src/search/x.ts', `const y = import('../cli/y.ts');`, '1 imports: imports cli/y.ts'],
    ['src/simulator/x.ts', 'const y = (name: string) => import(name);', '1 imports: import of a computed name'],
    ['src/index.ts', 'export {};', '1 imports: "index.ts" is no folder of the table'],
    ['src/attic/x.ts', 'export {};', '1 imports: "attic" is no folder of the table'],
    ['src/simulator/random/schedule.ts', `import seedrandom from 'seedrandom';`, '1 packages: imports seedrandom'],
    ['src/run/x.ts', `import chalk from 'chalk';`, '1 packages: imports chalk'],
    ['src/programs/machine/x.ts', `import '../node/y.ts';`, '1 imports: imports programs/node/y.ts'],
    ['src/search/x.ts', `import { parse } from 'yaml';`, '1 packages: imports yaml'],
    ['src/simulator/x.ts', `import { readFileSync } from 'node:fs';`, '1 packages: imports node:fs'],
    ['src/cli/x.ts', `import lodash from 'lodash/fp';`, '1 packages: imports lodash/fp'],
    ['src/run/x.ts', '\nasync function f() {}', '2 bans: async'],
    ['src/run/x.ts', 'const f = async () => 1;', '1 bans: async'],
    ['src/run/x.ts', 'class A { async f() {} }', '1 bans: async'],
    ['src/contract/x.ts', 'async function f() {}', '1 bans: async'],
    ['src/run/x.ts', 'await 1;', '1 bans: await'],
    ['src/run/x.ts', 'for await (const x of []) {}', '1 bans: await'],
    ['src/simulator/x.ts', 'let p: Promise<void>;', '1 bans: Promise'],
    ['src/simulator/x.ts', 'Promise.resolve();', '1 bans: Promise'],
    ['src/simulator/x.ts', 'const o = { Date };', '1 bans: Date'],
    ['src/simulator/x.ts', 'const t = Date.now();', '1 bans: Date'],
    ['src/simulator/x.ts', 'performance.now();', '1 bans: performance'],
    ['src/simulator/x.ts', 'setTimeout(() => {}, 1);', '1 bans: setTimeout'],
    ['src/simulator/x.ts', 'queueMicrotask(() => {});', '1 bans: queueMicrotask'],
    ['src/simulator/x.ts', 'process.nextTick(() => {});', '1 bans: process'],
    ['src/simulator/x.ts', 'new WeakRef({});', '1 bans: WeakRef'],
    ['src/simulator/x.ts', 'new Intl.Collator();', '1 bans: Intl'],
    ['src/simulator/x.ts', `globalThis['Date'].now();`, '1 bans: globalThis'],
    ['src/simulator/x.ts', 'Math.random();', '1 bans: Math.random'],
    ['src/simulator/x.ts', 'Math.log(2);', '1 bans: Math.log'],
    ['src/simulator/x.ts', 'const { log } = Math;', '1 bans: Math, but not a function of it'],
    ['src/simulator/x.ts', 'for (const key in {}) {}', '1 bans: for…in'],
    ['src/simulator/x.ts', 'for (const key of Object.keys({})) {}', '1 bans: Object.keys'],
    ['src/simulator/x.ts', 'Object.entries({}).map(String).sort();', '1 bans: Object.entries'],
    ['src/simulator/x.ts', 'Reflect.ownKeys({});', '1 bans: Reflect.ownKeys'],
    ['src/simulator/x.ts', `'a'.localeCompare('b');`, '1 bans: localeCompare'],
    ['src/simulator/x.ts', '(1).toLocaleString();', '1 bans: toLocaleString'],
    ['src/search/x.ts', `console.log('x');`, '1 bans: prints or exits: console.log'],
    ['src/report/x.ts', 'process.exit(1);', '1 bans: prints or exits: process.exit'],
    ['src/cli/x.ts', 'const o = { ...{ a, b } };', '1 bans: spread of an object literal'],
    ['src/cli/x.ts', 'const [a, b] = [x, y];', '1 bans: packed declaration'],
    ['src/cli/x.ts', 'let [a, b] = [x, y] as const;', '1 bans: packed declaration'],
    ['src/simulator/helpers.ts', 'export {};', '1 names: "helpers" names nothing'],
    ['src/simulator/time-utils.ts', 'export {};', '1 names: "utils" names nothing'],
    ['src/common/x.ts', 'export {};', '1 names: "common" names nothing'],
    ['src/cli/x.ts', `const f = () => {${'\n'.repeat(80)}};`, '1 length: a function of 81 lines'],
    ['src/cli/x.ts', '/** See the head of this file. */\nconst x = 1;', '1 comments: only points elsewhere'],
    ['src/cli/x.ts', '/** A *final read* fetches a room. */\nconst x = 1;', '1 comments: a term in italics'],
    ['src/cli/x.ts', 'const = 1;', '1 syntax: Unexpected token'],
  ])('in %s: %s', (path, text, breach) => {
    expect(said(path, text)).toContain(breach);
  });
});

describe('the checker lets pass', () => {
  it.each([
    [
      'src/protocols/raft-chat/a.ts',
      `import { x } from './log/b.ts'; import { makeMessage } from '../../contract/index.ts';`,
    ],
    ['src/simulator/random/hash.ts', `import seedrandom from 'seedrandom';`],
    ['src/search/x.ts', `import { Worker } from 'node:worker_threads'; const f = async () => Date.now();`],
    ['src/protocols/x/x.ts', 'const f = async () => await Promise.resolve();'],
    ['src/simulator/x.ts', '// a Promise of Math.random()\nconst s = `await Date`; const r = /for (x in Intl)/;'],
    ['src/simulator/x.ts', 'interface A { Date: number; then(): void } const o = { process: 1 }; o.process;'],
    ['src/simulator/x.ts', 'Object.keys({}).sort(); Object.entries({}).toSorted(); Object.keys({}).length;'],
    ['src/simulator/x.ts', 'Math.imul(Math.floor(1), Math.clz32(2));'],
    ['src/cli/x.ts', `const f = () => {${'\n'.repeat(79)}};`],
    ['src/cli/x.ts', '/** See Raft, section 5.4: a leader counts no entry of an earlier term. */\nconst x = 1;'],
    ['src/cli/x.ts', '/**\n * Matches `a *b* c` in 2 * n * m steps.\n */\nconst x = 1;'],
  ])('in %s: %s', (path, text) => {
    expect(said(path, text)).toEqual([]);
  });

  it('what is exempted there, for what it is exempted, and reports an exemption that is idle', () => {
    const planted = { path: 'src/simulator/seal.ts', text: 'Object.keys({}); Math.random();' };
    const exemption = { path: planted.path, what: 'Object.keys', because: 'it seals' };
    const elsewhere = { ...exemption, path: 'src/simulator/nodes/node.ts' };
    const { breaches, idle } = inspect([planted], layers, [exemption, elsewhere]);
    expect(breaches.map(({ what }) => what)).toEqual(['Math.random']);
    expect(idle).toEqual([elsewhere]);
  });
});

it('no file outside the judge writes a verdict', () => {
  const paths = readdirSync('src', { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.ts'));
  const writesVerdict = (path: string) =>
    /\bverdict(: | = )'(passed|failed|inconclusive)'/.test(readFileSync(`src/${path}`, 'utf8'));
  expect(paths.filter(writesVerdict).map(withForwardSlashes)).toEqual(['judge/verdict.ts']);
});
