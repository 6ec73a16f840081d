/**
 * Loads a program and its packages. Each process evaluates all modules again, so that it begins with fresh state; their
 * functions are compiled once per thread, which takes most of the time. TypeScript and ES modules become functions like
 * those of CommonJS, by way of `jiti`.
 */
import { createHash } from 'node:crypto';
import Module, { createRequire, isBuiltin } from 'node:module';
import { dirname, extname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import type { Jiti } from 'jiti';
import type { TransformedModule } from '../messages.ts';
import { decorateFields } from './field-decorators.ts';
import { files } from './file-tree.ts';
import { existsSync, readWhole } from './real-files.ts';

type Exports = Record<string, unknown>;
type Import = (specifier: string) => Promise<Exports>;
type Wrapper = (this: Exports, ...given: unknown[]) => void | Promise<void>;

/** Parts of `node:module` that its types leave out. */
interface ModuleInternals {
  readonly _cache: Record<string, NodeModule | undefined>;
  readonly _extensions: Record<string, (module: NodeModule, file: string) => void>;
  _load(request: string, parent: NodeModule | undefined, isMain?: boolean): unknown;
  _resolveFilename(request: string, parent: NodeModule | undefined, isMain?: boolean, options?: object): string;
}
const internals = Module as unknown as ModuleInternals;

const compiled = new Map<string, Wrapper>();
const jsonTexts = new Map<string, string>();
/** Modules that await something, with the promise of their end. */
const evaluations = new WeakMap<NodeModule, Promise<void>>();
/** Which module each one waits for: a circle must not wait for itself. */
const awaited = new Map<string, string>();

const parameters = ['exports', 'require', 'module', '__filename', '__dirname', 'jitiImport', 'jitiESMResolve'];

/** Modules by name that this package provides, whether or not it is installed beside the program. */
export function installLoader(provided: ReadonlyMap<string, unknown>): void {
  const loadReal = internals._load.bind(Module);
  internals._load = (request, parent, isMain) => provided.get(request) ?? loadReal(request, parent, isMain);
  // Node looks for each file again after its module was forgotten.
  const resolveReal = internals._resolveFilename.bind(Module);
  const found = new Map<string, string>();
  internals._resolveFilename = (request, parent, isMain, options) => {
    if (options !== undefined) return resolveReal(request, parent, isMain, options);
    const key = `${parent?.path} ${request}`;
    const file = found.get(key) ?? resolveReal(request, parent, isMain);
    found.set(key, file);
    return file;
  };
  for (const extension of ['.js', '.cjs', '.mjs', '.ts', '.mts', '.cts', '.tsx', '.jsx']) {
    internals._extensions[extension] = (module, file) => evaluate(module, file);
  }
  internals._extensions['.json'] = (module, file) => {
    const text =
      jsonTexts.get(file) ??
      readWhole(file)
        .toString()
        .replace(/^\uFEFF/, '');
    jsonTexts.set(file, text);
    module.exports = JSON.parse(text);
  };
}

/** Runs the program. Rejects if one of its modules throws. */
export async function runProgram(file: string): Promise<void> {
  load(file, undefined, true);
  const module = internals._cache[file];
  if (module !== undefined) await evaluations.get(module);
}

/** Imports a module as the program itself would, by path or address. */
export function importModule(specifier: string): Promise<Exports> {
  const program = process.mainModule as NodeModule;
  return importFor(program, program.filename)(specifier);
}

export function forgetModules(): void {
  for (const name of Object.keys(internals._cache)) delete internals._cache[name];
  awaited.clear();
}

/** Whether the module that is loaded next is imported, and may await something. */
let isImporting = false;

function load(request: string, importer: NodeModule | undefined, isMain = false): unknown {
  isImporting = true;
  try {
    return internals._load(request, importer, isMain);
  } finally {
    isImporting = false;
  }
}

function evaluate(module: NodeModule, file: string): void {
  files.allowReading(dirname(file));
  // What this module requires is not imported.
  const isImported = isImporting;
  isImporting = false;
  const isEs = isEsModule(file);
  const key = isEs && isImported ? `import ${file}` : file;
  let wrapper = compiled.get(key);
  if (wrapper === undefined) {
    wrapper = compile(file, isImported);
    compiled.set(key, wrapper);
  }
  const importModule = importFor(module, file);
  const resolve = (specifier: string) => pathToFileURL(resolveImport(specifier, module)).href;
  const require = isEs ? requireNamespaceFor(module) : requireFor(module);
  const given = [module.exports, require, module, file, dirname(file), importModule, resolve];
  const evaluation = Reflect.apply(wrapper, module.exports, given) as Promise<void> | undefined;
  if (evaluation === undefined) {
    if (isEs) exportAsCommonJs(module);
    return;
  }
  evaluations.set(module, evaluation);
  // The importing module gets the rejection.
  evaluation.catch(() => undefined);
}

/** What an ES module exports to importers, if that differs from `module.exports`. */
const namespaces = new WeakMap<NodeModule, Exports>();

/** An ES module chooses by this name what `require` gives. */
function exportAsCommonJs(module: NodeModule): void {
  const exports = module.exports as Exports;
  if (!('module.exports' in exports)) return;
  namespaces.set(module, exports);
  module.exports = exports['module.exports'];
}

/** The imports of an ES module that another module requires. */
function requireNamespaceFor(importer: NodeModule): (specifier: string) => Exports {
  return (specifier) => {
    const name = isBuiltin(specifier) ? specifier : resolveImport(specifier, importer);
    return namespaceOf(internals._load(name, importer), internals._cache[name]);
  };
}

function requireFor(module: NodeModule): NodeJS.Require {
  const require = (id: string) => module.require(id) as unknown;
  const resolve = (request: string) => internals._resolveFilename(request, module);
  const paths = (request: string) => createRequire(module.filename).resolve.paths(request);
  return Object.assign(require, {
    resolve: Object.assign(resolve, { paths }),
    main: process.mainModule,
    extensions: internals._extensions as never,
    cache: internals._cache as never,
  }) as NodeJS.Require;
}

/** `import()` and the imports of an ES module. */
function importFor(importer: NodeModule, file: string): Import {
  return async (specifier) => {
    const name = isBuiltin(specifier) ? specifier : resolveImport(specifier, importer);
    const exports = load(name, importer);
    const module = internals._cache[name];
    const evaluation = module && evaluations.get(module);
    if (evaluation === undefined) return namespaceOf(exports, module);
    if (!waitsFor(name, file)) {
      awaited.set(file, name);
      await evaluation;
      awaited.delete(file);
    }
    return (module as NodeModule).exports as Exports;
  };
}

/** Whether one module waits for the other, perhaps by way of others. */
function waitsFor(name: string, other: string): boolean {
  for (let next: string | undefined = name; next !== undefined; next = awaited.get(next))
    if (next === other) return true;
  return false;
}

function resolveImport(specifier: string, importer: NodeModule): string {
  const request = specifier.startsWith('file:') ? fileURLToPath(specifier) : specifier;
  try {
    return internals._resolveFilename(request, importer);
  } catch (error) {
    // TypeScript imports `./x.js` for `./x.ts`.
    const source =
      /^\.{0,2}\//.test(request) && join(dirname(importer.filename), request.replace(/\.([cm]?)js$/, '.$1ts'));
    if (source && source !== request && existsSync(source)) return source;
    const found = resolveAsImport(request, importer.filename);
    if (found === undefined) throw error;
    return found;
  }
}

/** For packages that can be imported, and not required. */
function resolveAsImport(specifier: string, from: string): string | undefined {
  const found = compiler().esmResolve(specifier, { parentURL: pathToFileURL(from), try: true });
  return found === undefined ? undefined : fileURLToPath(found);
}

/** What `import * as` gives: `default` is what a CommonJS module exports. */
function namespaceOf(exports: unknown, module: NodeModule | undefined): Exports {
  if (module !== undefined && isEsModule(module.filename)) return namespaces.get(module) ?? (exports as Exports);
  const named = (
    (typeof exports === 'object' && exports !== null) || typeof exports === 'function' ? exports : {}
  ) as Exports;
  const namespace: Exports = {};
  for (const name of Object.getOwnPropertyNames(named)) {
    if (['length', 'name', 'prototype', 'arguments', 'caller'].includes(name)) continue;
    // Read when the importer does: some getters print warnings.
    Object.defineProperty(namespace, name, { get: () => named[name], enumerable: true, configurable: true });
  }
  Object.defineProperty(namespace, 'default', { value: exports, enumerable: true });
  return namespace;
}

let jiti: Jiti | undefined;

/** Loaded on demand: it is large, and most services are CommonJS. */
function compiler(): Jiti {
  const { createJiti } = createRequire(import.meta.url)('jiti') as typeof import('jiti');
  jiti ??= createJiti(import.meta.url, { fsCache: false, interopDefault: false });
  return jiti;
}

const esModules = new Map<string, boolean>();

function isEsModule(file: string): boolean {
  let is = esModules.get(file);
  if (is === undefined) {
    is = /\.(mjs|mts|ts|tsx)$/.test(file);
    if (/\.jsx?$/.test(file)) {
      const type = packageTypeOf(dirname(file));
      is = type === undefined ? hasModuleSyntax(file) : type === 'module';
    }
    esModules.set(file, is);
  }
  return is;
}

/** Node also looks at the syntax where no `package.json` decides. Old packages have none. */
function hasModuleSyntax(file: string): boolean {
  const source = /[\\/]node_modules[\\/]/.test(file) ? '' : readWhole(file).toString();
  if (!/^\s*(import|export)\b/m.test(source)) return false;
  try {
    compileFunction(source.replace(/^#!.*/, ''), parameters);
    return false;
  } catch (error) {
    return /outside a module|token 'export'/.test(String(error));
  }
}

function packageTypeOf(folder: string): unknown {
  const file = join(folder, 'package.json');
  if (existsSync(file)) return (JSON.parse(readWhole(file).toString()) as { type?: unknown }).type;
  const parent = dirname(folder);
  return parent === folder ? undefined : packageTypeOf(parent);
}

/** An ES module that is imported becomes an asynchronous function. */
function compile(file: string, isImported: boolean): Wrapper {
  const source = readWhole(file).toString().replace(/^#!.*/, '');
  if (!isEsModule(file)) {
    // A dynamic import would go to Node's own loader, which keeps modules from one process to the next.
    const code = source.replace(/(?<![\w$.'"`])import\s*\((?!\))/g, 'jitiImport(');
    return compileFunction(code, parameters, { filename: file }) as Wrapper;
  }
  const code = transform(file, source, isImported);
  const failed = /^exports\.__JITI_ERROR__ = (.*)/.exec(code)?.[1];
  if (failed !== undefined) throw syntaxError(file, failed);
  if (!isImported) return compileFunction(code, parameters, { filename: file }) as Wrapper;
  const make = compileFunction(`return async function () {${code}\n}`, parameters, { filename: file });
  return function run(this: Exports, ...given: unknown[]) {
    return (Reflect.apply(make, this, given) as () => Promise<void>)();
  };
}

const transformed = new Map<string, string>();
/** Other threads do not have these yet. */
const unshared: TransformedModule[] = [];

export function addTransformed(modules: readonly TransformedModule[]): void {
  for (const [key, code] of modules) transformed.set(key, code);
}

export function takeTransformed(): readonly TransformedModule[] {
  return unshared.splice(0);
}

function transform(file: string, source: string, isImported: boolean): string {
  const key = createHash('sha256').update(`${isImported} ${file}\0${source}`).digest('base64');
  const known = transformed.get(key);
  if (known !== undefined) return known;
  const ts = /ts[x]?$/.test(extname(file));
  const babel = { plugins: [decorateFields] };
  const code = compiler().transform({ source, filename: file, ts, async: isImported, interopDefault: false, babel });
  unshared.push([key, code]);
  return code;
}

function syntaxError(file: string, details: string): SyntaxError {
  const { line, column, message } = JSON.parse(details) as { line: number; column: number; message: string };
  const error = new SyntaxError(message.trim());
  error.stack = `SyntaxError: ${error.message}\n    at ${file}:${line}:${column + 1}`;
  return error;
}
