/**
 * Compiles modules with V8's code cache from earlier processes of the same program, and leaves a cache for later ones.
 * The simulator's thread keeps the caches.
 */

import { posix } from 'node:path';
import type { CachedCode } from '../../modules/calls.ts';
import { realPlatform } from '../builtins.ts';
import { beforeEachWaitForEvent, binding, internal, type NodeInternal, simulator, simulatorOneWay } from '../system.ts';
import { pathOf } from './packages.ts';
import { withTypeScriptDefaultExport } from './typescript.ts';

const { compileFunctionForCJSLoader } = binding('contextify');
const { ModuleWrap, setImportModuleDynamicallyCallback } = binding('module_wrap');
const { crc32 } = binding('zlib');
const { vm_dynamic_import_default_internal: defaultImport } = binding('symbols');
const { makeContextifyScript, runScriptInThisContext } = internal('internal/vm');
const { script: bundle, code: bundleCode } = internal('worker_threads').workerData;

/**
 * A process saves its code cache after it has handled these numbers of events, unless another process already has. V8
 * compiles lazily, so a later save covers more code.
 */
const savePoints = [1, 16, 128];

interface CompiledModule {
  readonly name: string;
  readonly checksum: number;
  serialize(): Uint8Array;
}

let cache: ReadonlyMap<string, CachedCode> = new Map();
const compiled: CompiledModule[] = [];

export function installCodeCache(): void {
  cache = simulator.modules.loadCode();
  let events = 0;
  // The process waits once after each event.
  beforeEachWaitForEvent(() => {
    if (savePoints.includes(++events)) save(events);
  });
}

function cachedCode(name: string, checksum: number): CachedCode | undefined {
  const entry = cache.get(name);
  return entry?.checksum === checksum ? entry : undefined;
}

function save(events: number): void {
  if ((bundleCode?.events ?? 0) < events)
    simulatorOneWay.modules.saveBundleCode({ events, bytes: bundle.createCachedData() });
  const isStale = ({ name, checksum }: CompiledModule) => (cachedCode(name, checksum)?.events ?? 0) < events;
  if (!compiled.some(isStale)) return;
  cache = simulator.modules.loadCode();
  const stale = compiled.filter(isStale).map((module) => ({ ...module, code: module.serialize() }));
  const memory = new SharedArrayBuffer(stale.reduce((sum, { code }) => sum + code.length, 0));
  const entries = new Map<string, CachedCode>();
  let offset = 0;
  for (const { name, checksum, code } of stale) {
    const bytes = new Uint8Array(memory, offset, code.length);
    bytes.set(code);
    offset += code.length;
    entries.set(name, { checksum, events, bytes });
  }
  simulatorOneWay.modules.saveCode(entries);
}

/** Like `compileFunctionForCJSLoader`, but as a script: only a script can be serialized after it has run. */
export function compileCommonJs(source: string, name: string, ...options: unknown[]): unknown {
  const checksum = crc32(source, 0);
  const wrapped = `(function (exports, require, module, __filename, __dirname) {\n${source.replace(/^#!/, '//')}\n})`;
  const bytes = cachedCode(name, checksum)?.bytes;
  let script: NodeInternal;
  try {
    script = makeContextifyScript(wrapped, name, -1, 0, bytes, false, undefined, defaultImport, defaultImport);
  } catch {
    // Node reports the syntax error, or detects an ES module.
    return compileFunctionForCJSLoader(source, name, ...options);
  }
  compiled.push({ name, checksum, serialize: () => script.createCachedData() });
  return { function: runScriptInThisContext(script, true, false), sourceMapURL: script.sourceMapURL };
}

/** `ModuleWrap` takes either cached code or the id by which Node finds the loader. `import.meta` needs that id. */
const needsLoader = /\bimport\s*\.\s*meta\b/;

/**
 * Node computes `import.meta.filename` and `dirname` in C++, which aborts on Windows for a URL without a drive. Node
 * has no hook for that, so the module itself replaces both. Its lines keep their numbers.
 */
function withMetaPaths(source: string, url: string): string {
  if (realPlatform !== 'win32') return source;
  const filename = pathOf(url);
  const statements = Object.entries({ dirname: posix.dirname(filename), filename }).map(
    ([key, path]) => `delete import.meta.${key}; import.meta.${key} = ${JSON.stringify(path)};`,
  );
  return statements.join('') + source.replace(/^#!/, '//');
}

function compileEsModule(args: NodeInternal[]): object {
  const [name, context, source, line, column] = args;
  if (typeof source !== 'string' || !name.startsWith('file:')) return new ModuleWrap(...args);
  if (needsLoader.test(source)) return new ModuleWrap(...args.with(2, withMetaPaths(source, name)));
  const checksum = crc32(source, 0);
  const bytes = cachedCode(name, checksum)?.bytes;
  try {
    if (bytes !== undefined) return new ModuleWrap(name, context, source, line, column, bytes);
  } catch {
    // V8 rejects a cache after its flags have changed.
  }
  const wrap = new ModuleWrap(...args);
  // V8 cannot serialize a module after it has run.
  const code = wrap.createCachedData();
  compiled.push({ name, checksum, serialize: () => code });
  return wrap;
}

export const moduleWrapBinding = {
  ModuleWrap: new Proxy(ModuleWrap, {
    construct: (_target, args) => compileEsModule(withTypeScriptDefaultExport(args)),
  }),
  // Cached code may lack the id of its loader (V8's host-defined option). The last argument names the importer.
  setImportModuleDynamicallyCallback(load: (...args: unknown[]) => unknown) {
    setImportModuleDynamicallyCallback((loaderId: unknown, ...args: string[]) => {
      const importer = args.at(-1);
      return load(importer !== undefined && cache.has(importer) ? defaultImport : loaderId, ...args);
    });
  },
};
