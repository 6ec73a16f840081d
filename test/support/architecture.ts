/**
 * The rules of architecture, as a checker over source texts: which folder may import which, what
 * is banned between `contract` and `run` because a run depends only on code, scenario and seed, and how long a function
 * may be. It reads syntax alone: no types, no resolution. What it cannot see (an alias of a
 * banned global, say) the guard catches when the code runs.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { type Expression, type Program, parseSync, Visitor } from 'oxc-parser';

/** `path` from the root of the checkout, with slashes: `src/simulator/simulator.ts`. */
export interface SourceFile {
  readonly path: string;
  readonly text: string;
}

export function sourcesIn(folder: string): SourceFile[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((name) => `${folder}/${name.replaceAll('\\', '/')}`)
    .filter((path) => /\.tsx?$/.test(path))
    .sort()
    .map((path) => ({ path, text: readFileSync(path, 'utf8') }));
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

/** Each layer with the layers that it imports, from the bottom up. A layer is a folder of `src`, or one of its subfolders. */
export type Layers = ReadonlyMap<string, readonly string[]>;

/** Reads the table of folders in the text of `src/README.md`. */
export function layersIn(readme: string): Layers {
  const section = readme.split(/^## /m).find((text) => text.startsWith('Folders\n')) ?? '';
  const rows = section.matchAll(/^\| `([\w/]+)` \|.*\|(.*)\|$/gm);
  return new Map(Array.from(rows, ([, folder = '', imports = '']) => [folder, imports.match(/[\w/]+/g) ?? []]));
}

/** The entries of the table that do not point to a lower layer. Without any, no two folders reach each other. */
export function upwardImports(layers: Layers): string[] {
  const folders = [...layers.keys()];
  return [...layers].flatMap(([folder, imports], height) => {
    const lower = folders.slice(0, height);
    return imports.filter((name) => !lower.includes(name)).map((name) => `${folder} imports ${name}`);
  });
}

/** The other folders that each folder really imports, types included. */
export function importsByFolder(files: readonly SourceFile[], layers: Layers): Map<string, Set<string>> {
  const imports = new Map<string, Set<string>>();
  for (const file of files) {
    const folder = layerOf(posix.relative('src', file.path), layers);
    const imported = imports.getOrInsertComputed(folder, () => new Set<string>());
    for (const { to } of localImportsOf(file)) imported.add(layerOf(to, layers));
    imported.delete(folder);
  }
  return imports;
}

/**
 * The imports that lie on a cycle among the parts of a layer, types included. A part is a subfolder with all
 * below it, or one of the folder's own files. So one file may serve the subfolders while another joins them.
 */
export function cyclicImports(files: readonly SourceFile[], layers: Layers): string[] {
  const partOf = (place: string) => place.split('/', layerOf(place, layers).split('/').length + 1).join('/');
  const crossings = files
    .flatMap(localImportsOf)
    .filter(({ from, to }) => layerOf(from, layers) === layerOf(to, layers) && partOf(from) !== partOf(to));
  const importedParts = new Map<string, Set<string>>();
  for (const { from, to } of crossings)
    importedParts.getOrInsertComputed(partOf(from), () => new Set()).add(partOf(to));
  const reachedFrom = (start: string) => {
    const reached = new Set([start]);
    for (const part of reached) for (const next of importedParts.get(part) ?? []) reached.add(next);
    return reached;
  };
  return crossings
    .filter(({ from, to }) => reachedFrom(partOf(to)).has(partOf(from)))
    .map(({ from, to }) => `${from} imports ${to}`);
}

/** Both paths start in `src`. */
function localImportsOf({ path, text }: SourceFile): { from: string; to: string }[] {
  const from = posix.relative('src', path);
  return importsOf(parseSync(path, text).program).flatMap(({ name }) =>
    name?.startsWith('.') ? { from, to: posix.join(posix.dirname(from), name) } : [],
  );
}

/** Package → where it may be imported: folders, or single files. */
const packages: ReadonlyMap<string, readonly string[]> = new Map([
  ['seedrandom', ['simulator/random/hash.ts']],
  ['damerau-levenshtein', ['scenario/values/wording.ts', 'run/logs/logger-lines.ts']],
  ['jsonc-parser', ['base/files/manifest.ts', 'search/failures/json-position.ts', 'run/logs/logger-lines.ts']],
  ['yaml', ['scenario', 'cli/add-known.ts', 'cli/init/project-start.ts']],
  [
    'zod',
    [
      'scenario',
      'scenario/values',
      'search/load',
      'base/files/manifest.ts',
      'base/files/package-manager.ts',
      'cli/init/entry.ts',
      'cli/init/dependencies.ts',
      'cli/init/node-version.ts',
      'cli/init/python.ts',
      'scenario/faults',
      'programs/linux/user-device.ts',
      'programs/images/formats.ts',
      'run/logs',
      'report/play',
      'search/failures',
      'search',
      'report',
      'cluster',
    ],
  ],
  ['dotenv', ['base/files/env-file.ts']],
  ['smol-toml', ['cli/init/toml.ts']],
  ['semver', ['cli/init/node-version.ts']],
  ['ws', ['cluster', 'cli/inspector']],
  ['@jridgewell', ['cli/inspector/positions.ts', 'search/load/coverage.ts', 'simulator/runtime/generated-code.ts']],
  ['prom-client', ['cluster/monitor.ts']],
  ['@swc', ['programs', 'search/load/protocol-compiler.ts']],
  ['acorn', ['search/load/compiled-syntax.ts']],
  ['acorn-walk', ['search/load/compiled-syntax.ts']],
  ['exsolve', ['search/load/protocol-imports.ts']],
  ['iced-x86', ['programs']],
  ['get-tsconfig', ['programs', 'cli/init/entry.ts', 'search/load/protocol-compiler.ts']],
  ['tar', ['programs/images/unpacker.ts']],
  ['minizlib', ['base/platform', 'programs/images/unpacker.ts']],
  ['playwright-core', ['clients/browser']],
  ['preact', ['report/pictures/browser', 'report/play/browser']],
  ['buffer', ['report/play/worker/globals.ts']],
  ['d3-scale', ['report/pictures']],
  ['d3-shape', ['report/pictures']],
  ['chalk', ['report', 'cli']],
  ['string-width', ['report']],
  ['wrap-ansi', ['report']],
  ['commander', ['cli']],
  [
    'node:',
    [
      'clients/browser',
      'programs',
      'base/files',
      'base/installation',
      'base/platform',
      'search/load',
      'search/failures',
      'search',
      'api',
      'report/pictures/page.ts',
      'report/play/page.ts',
      'cluster',
      'cli/inspector',
      'cli',
    ],
  ],
  ['node:buffer', ['simulator/digest/seal.ts']],
  ['vitest', ['api/vitest.ts']],
  ['fast-check', ['api/fast-check.ts']],
]);

/** Folders in which a second scheduler, a clock or an order of keys would make a run depend on more than its seed. */
const pureFolders = new Set([
  'base',
  'wire',
  'contract',
  'protocols',
  'simulator',
  'scenario/values',
  'scenario/faults',
  'scenario',
  'checker',
  'run',
  'explain',
]);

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

/** Built-in protocols get the simulator's `Promise`, and the build compiles their `await`. */
const simulatedInProtocols = new Set(['Promise', 'async', 'await']);

const allowedMath = new Set(['floor', 'min', 'max', 'abs', 'imul', 'sqrt', 'trunc', 'round', 'ceil', 'clz32']);

/** Every breach in these files, but for the exempted; and the exemptions that exempt nothing. */
export function inspect(
  files: readonly SourceFile[],
  layers: Layers,
  exemptions: readonly Exemption[] = [],
): { readonly breaches: readonly Breach[]; readonly idle: readonly Exemption[] } {
  const found = files.flatMap((file) => inspectFile(file, layers));
  const covers = (exemption: Exemption, breach: Breach) =>
    exemption.path === breach.path && exemption.what === (breach.rule === 'length' ? breach.rule : breach.what);
  return {
    breaches: found.filter((breach) => !exemptions.some((exemption) => covers(exemption, breach))),
    idle: exemptions.filter((exemption) => !found.some((breach) => covers(exemption, breach))),
  };
}

/** Italics mark a definition, and the glossary has the definitions. */
const italics = /[\s(]\*[A-Za-z][A-Za-z' -]*(?<! )\*(?!\w)/;

function inspectFile({ path, text }: SourceFile, layers: Layers): Breach[] {
  const breaches: Breach[] = [];
  const report = (rule: string, at: number, what: string) => {
    breaches.push({ path, line: text.slice(0, at).split('\n').length, rule, what });
  };
  const vague = path.split(/[/.-]/).find((word) => /^(utils?|helpers?|common)$/.test(word));
  if (vague !== undefined) report('names', 0, `"${vague}" names nothing`);

  const { program, errors, comments } = parseSync(path, text, { sourceType: 'module' });
  for (const error of errors) report('syntax', error.labels[0]?.start ?? 0, error.message);
  for (const { start, value } of comments) {
    if (/^[\s*]*(?:See|As in) [^.]*\.?[\s*]*$/.test(value)) report('comments', start, 'only points elsewhere');
    if (italics.test(value.replace(/`[^`]*`/g, ''))) report('comments', start, 'a term in italics');
  }
  const place = posix.relative('src', path);
  const folder = layerOf(place, layers);
  if (!layers.has(folder)) report('imports', 0, `"${folder}" is no folder of the table`);
  checkImports(program, place, layers, report);
  checkFunctions(program, text, report);
  checkSpreads(program, report);
  checkDeclarations(program, report);
  if (folder !== 'cli') checkPrinting(program, report);
  const reportBan: Report = (rule, at, what) => {
    if (folder !== 'protocols' || !simulatedInProtocols.has(what)) report(rule, at, what);
  };
  if (pureFolders.has(folder)) checkBans(program, reportBan);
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

/** `const [a, b] = [x, y]` puts each name far from its value. `const [first] = [...set]` does not. */
function checkDeclarations(program: Program, report: Report): void {
  new Visitor({
    VariableDeclarator({ id, init, start }) {
      const value = init?.type === 'TSAsExpression' ? init.expression : init;
      if (id.type !== 'ArrayPattern' || value?.type !== 'ArrayExpression') return;
      if (value.elements[0]?.type !== 'SpreadElement') report('bans', start, 'packed declaration');
    },
  }).visit(program);
}

/** `name` is undefined if the program computes it. */
interface Import {
  readonly name: string | undefined;
  readonly start: number;
}

function importsOf(program: Program): Import[] {
  const imports: Import[] = [];
  const add = ({ source }: { source: Expression | null }) => {
    if (source === null) return;
    const name = 'value' in source && typeof source.value === 'string' ? source.value : undefined;
    imports.push({ name, start: source.start });
  };
  new Visitor({
    ImportDeclaration: add,
    ExportNamedDeclaration: add,
    ExportAllDeclaration: add,
    ImportExpression: add,
    TSImportType: add,
  }).visit(program);
  return imports;
}

function checkImports(program: Program, place: string, layers: Layers, report: Report): void {
  for (const { name, start } of importsOf(program)) {
    if (name === undefined) {
      report('imports', start, 'import of a computed name');
    } else if (name.startsWith('.')) {
      const file = posix.join(posix.dirname(place), name);
      if (!mayImport(place, file, layers)) report('imports', start, `imports ${file}`);
    } else if (!mayUsePackage(place, name)) {
      report('packages', start, `imports ${name}`);
    }
  }
}

/** Whether the file `place` may import the file `target`, both from `src`. */
function mayImport(place: string, target: string, layers: Layers): boolean {
  // A machine serves every kind of guest.
  if (place.startsWith('programs/machine/') && /^programs\/(?!machine\/)[^/]+\//.test(target)) return false;
  // No protocol imports another.
  const protocolOf = (path: string) => /^protocols\/([^/]+)\//.exec(path)?.[1];
  if (place.startsWith('protocols/') && target.startsWith('protocols/'))
    return protocolOf(place) === protocolOf(target);
  const folder = layerOf(target, layers);
  // An `Execution` has the live simulator and checker. The index of `run` must not pass it on.
  if (target === 'run/execution.ts') return layerOf(place, layers) === 'run' && place !== 'run/index.ts';
  // No guess about bytes may reach a verdict, whatever the table says.
  if (folder === 'explain' && ['run', 'checker', 'judge'].includes(layerOf(place, layers))) return false;
  if (folder === layerOf(place, layers)) return true;
  return layers.get(layerOf(place, layers))?.includes(folder) ?? false;
}

function layerOf(place: string, layers: Layers): string {
  const subfolder = place.split('/', 2).join('/');
  return layers.has(subfolder) ? subfolder : place.replace(/\/.*/, '');
}

function mayUsePackage(place: string, name: string): boolean {
  const owner = name.startsWith('node:') ? name : name.split('/')[0];
  const wide = name.startsWith('node:') ? (packages.get('node:') ?? []) : [];
  const allowed = [...wide, ...(packages.get(owner ?? '') ?? [])];
  return allowed.some((each) => place === each || place.startsWith(`${each}/`));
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
