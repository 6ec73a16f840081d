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

const beforeRun = ['contract', 'protocols', 'simulator', 'scenario/values', 'scenario', 'faults', 'checker'];
const beforeSearch = [...beforeRun, 'run', 'scenario/files', 'scenario/loader', 'failures'];

/**
 * Folder → the folders that it may import, besides itself. `types of X`: with `import type` only. A subfolder with a row
 * of its own is not part of its parent.
 */
const folders: ReadonlyMap<string, readonly string[]> = new Map([
  ['contract', []],
  ['protocols', ['contract']],
  ['simulator', ['contract']],
  ['scenario/values', ['contract']],
  ['faults/kinds', ['contract', 'simulator', 'scenario/values']],
  ['scenario', ['contract', 'scenario/values', 'faults/kinds']],
  ['scenario/files', []],
  ['faults', ['contract', 'simulator', 'scenario/values', 'scenario', 'faults/kinds']],
  ['checker', ['contract']],
  ['checker/logs', ['contract', 'checker', 'scenario', 'scenario/values']],
  ['programs', ['contract', 'simulator', 'scenario', 'scenario/files/output-names.ts', 'api/user.ts']],
  ['run', beforeRun],
  [
    'report/timeline',
    [...beforeRun, 'run', 'programs/routine-output.ts', 'programs/machine/network/traffic/describe-bytes.ts'],
  ],
  ['search/chaos', [...beforeRun, 'run']],
  ['scenario/loader', [...beforeRun, 'run', 'search/chaos', 'scenario/files', 'programs', 'report/timeline']],
  ['failures', [...beforeSearch, 'search/chaos', 'report/timeline']],
  ['search', [...beforeSearch, 'search/chaos', 'programs']],
  ['api', [...beforeSearch, 'search', 'report']],
  [
    'report',
    [
      'contract',
      'types of run',
      'types of failures',
      'types of search',
      'types of checker/logs',
      'faults/catalogue.ts',
    ],
  ],
  [
    'report/pictures',
    ['contract', 'simulator', 'run', 'report', 'report/timeline', 'types of failures', 'types of search'],
  ],
  ['server', ['contract', 'protocols', 'scenario', 'scenario/values', 'scenario/files']],
  ['cli', [...beforeSearch, 'checker/logs', 'search', 'api', 'report', 'report/pictures', 'server']],
]);

/** Package → where it may be imported: folders, or single files. */
const packages: ReadonlyMap<string, readonly string[]> = new Map([
  ['seedrandom', ['simulator/random/hash.ts']],
  ['yaml', ['scenario']],
  [
    'zod',
    [
      'scenario',
      'scenario/values',
      'scenario/loader',
      'faults/kinds',
      'programs/linux/user-device.ts',
      'programs/images/formats.ts',
      'checker/logs',
      'failures',
      'search',
      'report',
      'server',
    ],
  ],
  ['ws', ['server']],
  ['prom-client', ['server/monitor.ts']],
  ['jiti', ['scenario/loader']],
  ['@swc', ['programs']],
  ['iced-x86', ['programs']],
  ['get-tsconfig', ['programs']],
  ['tar', ['programs/images/unpacker.ts']],
  ['minizlib', ['programs/images/unpacker.ts']],
  ['fzstd', ['programs/images/unpacker.ts']],
  ['chalk', ['report', 'cli']],
  ['commander', ['cli']],
  [
    'node:',
    [
      'programs',
      'scenario/files',
      'scenario/loader',
      'failures',
      'search',
      'api',
      'report/pictures/page.ts',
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
  ['vitest', ['api/vitest.ts']],
  ['fast-check', ['api/fast-check.ts']],
]);

/** Folders in which a second scheduler, a clock or an order of keys would make a run depend on more than its seed. */
const pureFolders = new Set([...beforeRun, 'faults/kinds', 'run', 'report/timeline']);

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

/** Italics mark a definition, and the glossary has the definitions. */
const italics = /[\s(]\*[A-Za-z][A-Za-z' -]*(?<! )\*(?!\w)/;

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
    if (italics.test(value.replace(/`[^`]*`/g, ''))) report('comments', start, 'a term in italics');
  }
  const place = posix.relative('src', path);
  const folder = folderOf(place);
  if (!folders.has(folder)) report('imports', 0, `"${folder}" is no folder of the table`);
  checkImports(program, place, report);
  checkFunctions(program, text, report);
  checkSpreads(program, report);
  if (folder !== 'cli') checkPrinting(program, report);
  if (pureFolders.has(folder)) checkBans(program, report);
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
      if (!place.startsWith('search/')) report('imports', source.start, 'import of a computed name');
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
  // A machine serves every kind of guest.
  if (place.startsWith('programs/machine/') && /^programs\/(?!machine\/)[^/]+\//.test(target)) return false;
  // No protocol imports another.
  const protocolOf = (path: string) => /^protocols\/([^/]+)\//.exec(path)?.[1];
  if (place.startsWith('protocols/') && target.startsWith('protocols/'))
    return protocolOf(place) === protocolOf(target);
  const folder = folderOf(target);
  if (folder === folderOf(place)) return true;
  const allowed = folders.get(folderOf(place)) ?? [];
  return allowed.includes(folder) || allowed.includes(target) || (typesOnly && allowed.includes(`types of ${folder}`));
}

/** The row of the table that a file belongs to. */
function folderOf(place: string): string {
  const [top = '', second = ''] = place.split('/');
  return folders.has(`${top}/${second}`) ? `${top}/${second}` : top;
}

function mayUsePackage(place: string, name: string): boolean {
  const owner = name.startsWith('node:') ? name : name.split('/')[0];
  const wide = name.startsWith('node:') ? (packages.get('node:') ?? []) : [];
  const allowed = [...wide, ...(packages.get(owner ?? '') ?? [])];
  return allowed.includes(place) || allowed.includes(folderOf(place));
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
