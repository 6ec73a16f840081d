/**
 * The rules of architecture, as a checker over source texts: which folder may import which, what
 * is banned between `contract` and `run` because a run depends only on code, scenario and seed, how long a function may
 * be, and what the top level holds. It reads syntax alone: no types, no resolution. What it cannot see (an alias of a
 * banned global, say) the guard catches when the code runs.
 */
import { posix } from 'node:path';
import { type Expression, type Program, parseSync, Visitor } from 'oxc-parser';

/** `path` from the root of the checkout, with slashes: `src/simulator/simulator.ts`. */
export interface SourceFile {
  readonly path: string;
  readonly text: string;
}

/** One broken rule. `rule` is one of `imports`, `packages`, `bans`, `length`, `comments`, `names`, `syntax`. */
export interface Breach {
  readonly path: string;
  readonly line: number;
  readonly rule: string;
  readonly what: string;
}

/** A file that may break a rule, and why. `what` is the `what` of the breach, or `length` for functions of any length. */
export interface Exemption {
  readonly path: string;
  readonly what: string;
  readonly because: string;
}

/** Longer functions do not fit on a screen. */
const maxFunctionLines = 80;

const beforeRun = [
  'contract',
  'bytes',
  'protocols',
  'random',
  'simulator',
  'scenario',
  'faults',
  'workload',
  'checker',
];

/** Folder → the folders that it may import, besides itself. `types of X`: with `import type` only. */
const folders: ReadonlyMap<string, readonly string[]> = new Map([
  ['contract', []],
  ['bytes', ['types of contract']],
  ['protocols', ['contract', 'bytes']],
  ['random', ['types of contract']],
  ['simulator', ['contract', 'bytes', 'random']],
  ['scenario', ['contract']],
  ['faults', ['contract', 'simulator', 'random', 'types of scenario']],
  ['workload', ['contract', 'random', 'types of scenario']],
  ['checker', ['contract', 'bytes']],
  ['programs', ['contract', 'bytes', 'random', 'simulator', 'scenario', 'user.ts']],
  ['run', beforeRun],
  ['chaos', [...beforeRun, 'run']],
  ['history-files', ['contract', 'bytes', 'checker', 'scenario']],
  ['files', []],
  ['loader', [...beforeRun, 'run', 'chaos', 'files', 'programs']],
  ['failures', [...beforeRun, 'run', 'files', 'loader']],
  ['batch', [...beforeRun, 'run', 'loader', 'failures']],
  ['shrink', [...beforeRun, 'run', 'chaos', 'loader', 'failures']],
  ['explore', [...beforeRun, 'run', 'chaos', 'files', 'programs', 'loader', 'failures', 'batch', 'shrink']],
  ['api', [...beforeRun, 'run', 'files', 'loader', 'failures', 'batch', 'shrink', 'explore']],
  [
    'report',
    [
      'contract',
      'types of run',
      'types of failures',
      'types of batch',
      'types of explore',
      'types of history-files',
      'faults/catalogue.ts',
    ],
  ],
  ['visualize', ['contract', 'simulator', 'run', 'report', 'types of failures', 'types of explore']],
  ['server', ['contract', 'bytes', 'protocols', 'scenario', 'files']],
  [
    'cli',
    [
      ...beforeRun,
      'run',
      'history-files',
      'files',
      'loader',
      'failures',
      'batch',
      'shrink',
      'explore',
      'api',
      'report',
      'visualize',
      'server',
      'index.ts',
    ],
  ],
]);

/** Package → where it may be imported: folders, or single files. */
const packages: ReadonlyMap<string, readonly string[]> = new Map([
  ['seedrandom', ['random/hash.ts']],
  ['yaml', ['scenario']],
  [
    'zod',
    ['scenario', 'programs/linux/user-device.ts', 'history-files', 'loader', 'failures', 'explore', 'report', 'server'],
  ],
  ['ws', ['server']],
  ['prom-client', ['server/monitor.ts']],
  ['jiti', ['loader']],
  ['@swc', ['programs']],
  ['get-tsconfig', ['programs']],
  // The package itself, for protocol files that import it.
  ['tutti', ['loader/load.ts']],
  ['chalk', ['report', 'cli']],
  ['commander', ['cli']],
  [
    'node:',
    [
      'programs',
      'files',
      'loader',
      'failures',
      'batch',
      'shrink',
      'explore',
      'api',
      'visualize/page.ts',
      'server',
      'cli',
    ],
  ],
  // What watches over protocol code reaches around it: never for chance, time or the outside world.
  ['node:vm', ['simulator/sandbox/time-limit.ts']],
  ['node:module', ['simulator/sandbox/guard.ts']],
  ['node:path', ['simulator/sandbox/stack-trace.ts']],
  ['node:url', ['simulator/sandbox/stack-trace.ts']],
  ['node:buffer', ['simulator/digest/seal.ts']],
  ['vitest', ['vitest.ts']],
  ['fast-check', ['fast-check.ts']],
]);

/** Folders in which a second scheduler, a clock or an order of keys would make a run depend on more than its seed. */
const pureFolders = new Set([...beforeRun, 'run']);

const bannedGlobals = new Set([
  'Promise',
  'Date',
  'Intl',
  'WeakRef',
  'FinalizationRegistry',
  'performance',
  'crypto',
  'fetch',
  'process',
  'setTimeout',
  'setInterval',
  'setImmediate',
  'clearTimeout',
  'clearInterval',
  'clearImmediate',
  'queueMicrotask',
  'globalThis',
]);

const allowedMath = new Set(['floor', 'min', 'max', 'abs', 'imul', 'sqrt', 'trunc', 'round', 'ceil', 'clz32']);

/** What the top level holds, beside what Git ignores. */
export const topLevel: readonly string[] = [
  'README.md',
  'package.json',
  'tsconfig.json',
  'src',
  'scenarios',
  'test',
  // What tools insist on.
  'LICENSE',
  'biome.json',
  'knip.json',
  'package-lock.json',
  'tsconfig.build.json',
  'vitest.config.ts',
  '.ci',
  '.editorconfig',
  '.git',
  '.gitattributes',
  '.github',
  '.gitignore',
  '.npmrc',
];

/** Every breach in these files, but for the exempted; and the exemptions that exempt nothing. */
export function inspect(
  files: readonly SourceFile[],
  exemptions: readonly Exemption[] = [],
): { readonly breaches: readonly Breach[]; readonly idle: readonly Exemption[] } {
  const found = files.flatMap(inspectFile);
  const covers = (exemption: Exemption, breach: Breach) =>
    exemption.path === breach.path && exemption.what === (breach.rule === 'length' ? breach.rule : breach.what);
  return {
    breaches: found.filter((breach) => !exemptions.some((exemption) => covers(exemption, breach))),
    idle: exemptions.filter((exemption) => !found.some((breach) => covers(exemption, breach))),
  };
}

function inspectFile({ path, text }: SourceFile): Breach[] {
  const breaches: Breach[] = [];
  const report = (rule: string, at: number, what: string) => {
    breaches.push({ path, line: text.slice(0, at).split('\n').length, rule, what });
  };
  const vague = path.split(/[/.-]/).find((word) => /^(utils?|helpers?|common)$/.test(word));
  if (vague !== undefined) report('names', 0, `"${vague}" names nothing`);

  const { program, errors, comments } = parseSync(path, text, { lang: 'ts', sourceType: 'module' });
  for (const error of errors) report('syntax', error.labels[0]?.start ?? 0, error.message);
  for (const { start, value } of comments) {
    if (/^[\s*]*(?:See|As in) [^.]*\.?[\s*]*$/.test(value)) report('comments', start, 'only points elsewhere');
  }
  const place = posix.relative('src', path);
  const folder = place.includes('/') ? place.slice(0, place.indexOf('/')) : undefined;
  if (folder !== undefined && !folders.has(folder)) report('imports', 0, `"${folder}" is no folder of the table`);
  checkImports(program, place, report);
  checkFunctions(program, text, report);
  checkSpreads(program, report);
  if (folder !== 'cli') checkPrinting(program, report);
  if (folder !== undefined && pureFolders.has(folder)) checkBans(program, report);
  return breaches;
}

type Report = (rule: string, at: number, what: string) => void;

function checkFunctions(program: Program, text: string, report: Report): void {
  const check = (node: { start: number; end: number }) => {
    const lines = text.slice(node.start, node.end).split('\n').length;
    if (lines > maxFunctionLines) report('length', node.start, `a function of ${lines} lines`);
  };
  new Visitor({ FunctionDeclaration: check, FunctionExpression: check, ArrowFunctionExpression: check }).visit(program);
}

/** `{ ...{ a, b } }` hides lines from the formatter, and excess properties from the compiler. */
function checkSpreads(program: Program, report: Report): void {
  new Visitor({
    SpreadElement({ argument, start }) {
      if (argument.type === 'ObjectExpression') report('bans', start, 'spread of an object literal');
    },
  }).visit(program);
}

function checkImports(program: Program, place: string, report: Report): void {
  const check = (source: Expression | { value: string; start: number }, typesOnly: boolean) => {
    if (!('value' in source) || typeof source.value !== 'string') {
      if (!place.startsWith('explore/')) report('imports', source.start, 'import of a computed name');
      return;
    }
    const target = source.value;
    if (!target.startsWith('.')) {
      if (!mayUsePackage(place, target)) report('packages', source.start, `imports ${target}`);
      return;
    }
    const file = posix.join(posix.dirname(place), target);
    if (!mayImport(place, file, typesOnly)) report('imports', source.start, `imports ${file}`);
  };
  new Visitor({
    ImportDeclaration(node) {
      const typesOnly =
        node.importKind === 'type' ||
        (node.specifiers.length > 0 &&
          node.specifiers.every((one) => one.type === 'ImportSpecifier' && one.importKind === 'type'));
      check(node.source, typesOnly);
    },
    ExportNamedDeclaration(node) {
      const typesOnly =
        node.exportKind === 'type' ||
        (node.specifiers.length > 0 && node.specifiers.every((one) => one.exportKind === 'type'));
      if (node.source !== null) check(node.source, typesOnly);
    },
    ExportAllDeclaration(node) {
      check(node.source, node.exportKind === 'type');
    },
    ImportExpression(node) {
      check(node.source, false);
    },
    TSImportType(node) {
      check(node.source, true);
    },
  }).visit(program);
}

/** Whether the file `place` may import the file `target`, both from `src`. */
function mayImport(place: string, target: string, typesOnly: boolean): boolean {
  if (!place.includes('/')) return true; // the public entries
  // A machine serves every kind of guest.
  if (place.startsWith('programs/machine/') && /^programs\/(?!machine\/)[^/]+\//.test(target)) return false;
  const folder = folderOf(place);
  if (folderOf(target) === folder) return true;
  const allowed = folders.get(folder.split('/')[0] ?? '') ?? [];
  const top = target.split('/')[0] ?? '';
  return allowed.includes(top) || allowed.includes(target) || (typesOnly && allowed.includes(`types of ${top}`));
}

/** The folder that the table speaks of; each protocol is a folder of its own. */
function folderOf(place: string): string {
  const [top = '', second = '', third] = place.split('/');
  return top === 'protocols' && third !== undefined ? `${top}/${second}` : top;
}

function mayUsePackage(place: string, name: string): boolean {
  const owner = name.startsWith('node:') ? name : name.split('/')[0];
  const wide = name.startsWith('node:') ? (packages.get('node:') ?? []) : [];
  const allowed = [...wide, ...(packages.get(owner ?? '') ?? [])];
  return allowed.includes(place) || allowed.includes(place.split('/')[0] ?? '');
}

/** Only `cli` prints and exits. */
function checkPrinting(program: Program, report: Report): void {
  new Visitor({
    MemberExpression(node) {
      if (node.object.type !== 'Identifier' || node.computed || node.property.type !== 'Identifier') return;
      const name = `${node.object.name}.${node.property.name}`;
      if (node.object.name === 'console' || /^process\.(stdout|stderr|exit|exitCode)$/.test(name)) {
        report('bans', node.start, `prints or exits: ${name}`);
      }
    },
  }).visit(program);
}

function checkBans(program: Program, report: Report): void {
  /** Identifiers that name a member, a key or a parameter's label, and so refer to no global. */
  const labels = new Set<object>();
  /** Reads of keys whose order is made at once, or does not matter. */
  const ordered = new Set<object>();
  const label = (node: { computed: boolean; key: object }) => {
    if (!node.computed) labels.add(node.key);
  };
  const asynchronous = (node: { async: boolean; start: number }) => {
    if (node.async) report('bans', node.start, 'async');
  };
  new Visitor({
    FunctionDeclaration: asynchronous,
    FunctionExpression: asynchronous,
    ArrowFunctionExpression: asynchronous,
    AwaitExpression: (node) => report('bans', node.start, 'await'),
    ForOfStatement: (node) => {
      if (node.await) report('bans', node.start, 'await');
    },
    ForInStatement: (node) => report('bans', node.start, 'for…in'),
    Property(node) {
      // `{ Date }` refers to the global, `{ Date: 1 }` does not.
      if (!node.shorthand) label(node);
    },
    PropertyDefinition: label,
    MethodDefinition: label,
    TSPropertySignature: label,
    TSMethodSignature: label,
    MemberExpression(node) {
      if (node.computed || node.property.type !== 'Identifier') return;
      labels.add(node.property);
      const name = node.property.name;
      if (name === 'sort' || name === 'toSorted' || name === 'length') ordered.add(node.object);
      if (name.startsWith('toLocale') || name === 'localeCompare') report('bans', node.start, name);
      if (node.object.type === 'Identifier' && node.object.name === 'Math') {
        labels.add(node.object);
        if (!allowedMath.has(name)) report('bans', node.start, `Math.${name}`);
      }
    },
    CallExpression(node) {
      const { callee } = node;
      if (callee.type !== 'MemberExpression' || callee.object.type !== 'Identifier' || ordered.has(node)) return;
      const name = callee.property.type === 'Identifier' ? `${callee.object.name}.${callee.property.name}` : '';
      if (/^(Object\.(keys|values|entries|getOwnPropertyNames)|Reflect\.ownKeys)$/.test(name)) {
        report('bans', node.start, name);
      }
    },
    Identifier(node) {
      if (labels.has(node)) return;
      if (bannedGlobals.has(node.name)) report('bans', node.start, node.name);
      if (node.name === 'Math') report('bans', node.start, 'Math, but not a function of it');
    },
  }).visit(program);
}
