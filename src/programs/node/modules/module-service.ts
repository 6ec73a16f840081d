/** Serves the module loader of one process. Compiled TypeScript and V8's code cache are kept for later processes. */
import { statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, posix, relative, sep } from 'node:path';
import type { TsConfigResult } from 'get-tsconfig';
import { defined } from '../../../base/assert.ts';
import type { SourceLine } from '../../../simulator/index.ts';
import { debugHooks } from '../../../simulator/sandbox/debug-hooks.ts';
import { runUnguarded } from '../../../simulator/sandbox/guard.ts';
import type { ProcessSpec } from '../../machine/guest.ts';
import { saveBundleCode } from '../threads.ts';
import type { CachedCode, CompiledSource, CompileError, FrameOwner, ModuleCalls, ModuleFormat } from './calls.ts';
import type { CompiledFile, ProgramSources } from './program-sources.ts';
import { type Compilation, compileErrorOf, compileTypeScript } from './typescript.ts';

interface ProgramCache {
  /** Module resolutions and sources of installed packages. */
  readonly lookups: Map<string, unknown>;
  /** The ctime of each real file that `lookups` depends on. */
  readonly changeTimes: Map<string, number | undefined>;
  /** Both are keyed by path. An entry is replaced when its source changes. */
  readonly code: Map<string, CachedCode>;
  readonly compilations: Map<string, { readonly input: string; readonly output: Compilation }>;
}

const maxCachedPrograms = 32;
const caches = new Map<string, ProgramCache>();

function cacheOf({ sourceRoot, file, env }: ProcessSpec): ProgramCache {
  if (caches.size > maxCachedPrograms) caches.delete(defined(caches.keys().next().value, 'the oldest cache'));
  return caches.getOrInsertComputed([sourceRoot, file, env.NODE_OPTIONS, env.NODE_PATH].join(), () => ({
    lookups: new Map(),
    changeTimes: new Map(),
    code: new Map(),
    compilations: new Map(),
  }));
}

const changeTimeOf = (path: string) => statSync(path, { throwIfNoEntry: false })?.ctimeMs;

const require = createRequire(import.meta.url);
const tsconfigReader = () => require('get-tsconfig') as typeof import('get-tsconfig');

export class ModuleService implements ModuleCalls {
  readonly #processSpec: ProcessSpec;
  readonly #cache: ProgramCache;
  readonly #tsconfigs = new Map<string, TsConfigResult | null>();
  readonly #compiled = new Map<string, CompiledFile>();
  readonly #sources: ProgramSources | undefined;

  constructor(processSpec: ProcessSpec, sources?: ProgramSources) {
    this.#sources = sources;
    this.#processSpec = processSpec;
    this.#cache = cacheOf(processSpec);
  }

  compile(file: string, source: string, format: ModuleFormat | undefined): CompiledSource | CompileError {
    try {
      const options = this.#tsconfigOf(file)?.config.compilerOptions ?? {};
      const input = JSON.stringify([format, options]) + source;
      const known = this.#cache.compilations.get(file);
      const output =
        known?.input === input
          ? known.output
          : runUnguarded(() => compileTypeScript({ file, source, format, options }));
      this.#cache.compilations.set(file, { input, output });
      this.#compiled.set(file, { source, map: output.map });
      const path = this.#realPathOf(file);
      if (path) debugHooks?.fileCompiled({ path, mappings: output.map.payload.mappings, wrapperLength: 0 });
      return { code: output.code, format: output.format };
    } catch (error) {
      return compileErrorOf(error);
    }
  }

  /** The paths that a specifier stands for, by `paths` and `baseUrl` of the importer's `tsconfig.json`. */
  aliases(specifier: string, importer: string): readonly string[] {
    const { sourceRoot, mountPoint } = this.#processSpec;
    try {
      const tsconfig = this.#tsconfigOf(importer);
      const paths = tsconfig && tsconfigReader().createPathsMatcher(tsconfig)?.(specifier);
      return (paths ?? []).map((path) => posix.join(mountPoint, ...relative(sourceRoot, path).split(sep)));
    } catch {
      // With invalid `paths`, Node reports the specifier that it cannot find.
      return [];
    }
  }

  applySourceMaps(stack: string): string {
    return stack.replace(/(?<=\(|at |async |file:\/\/)(\/.+?):(\d+):(\d+)/g, (position, file: string, line, column) => {
      const entry = this.#compiled.get(file.replaceAll('%20', ' '))?.map.findEntry(line - 1, column - 1);
      if (entry === undefined || !('originalLine' in entry)) return position;
      return `${file}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
    });
  }

  ownerOfFrame(file: string, line: number, column: number): FrameOwner {
    const path = this.#realPathOf(file);
    if (path === undefined) return { library: file };
    const position = { root: this.#processSpec.sourceRoot, path, line, column };
    return runUnguarded(() => this.#sources?.ownerOf(position, this.#compiled.get(file)));
  }

  setSource(source: SourceLine | undefined): void {
    if (this.#sources !== undefined) this.#sources.current = source;
  }

  loadLookups(): ReadonlyMap<string, unknown> {
    const { lookups, changeTimes } = this.#cache;
    if (runUnguarded(() => [...changeTimes].some(([path, time]) => changeTimeOf(path) !== time))) {
      lookups.clear();
      changeTimes.clear();
    }
    return lookups;
  }

  saveLookup(key: string, value: unknown, realPath: string | undefined): void {
    this.#cache.lookups.set(key, value);
    if (realPath !== undefined)
      this.#cache.changeTimes.getOrInsertComputed(realPath, () => runUnguarded(() => changeTimeOf(realPath)));
  }

  loadCode(): ReadonlyMap<string, CachedCode> {
    return this.#cache.code;
  }

  saveCode(code: ReadonlyMap<string, CachedCode>): void {
    for (const [name, entry] of code) this.#cache.code.set(name, entry);
  }

  readonly saveBundleCode = saveBundleCode;

  /** Undefined for a file outside the project. */
  #realPathOf(file: string): string | undefined {
    const { sourceRoot, mountPoint } = this.#processSpec;
    return file.startsWith(`${mountPoint}/`) ? join(sourceRoot, file.slice(mountPoint.length)) : undefined;
  }

  #tsconfigOf(file: string): TsConfigResult | null {
    const path = this.#realPathOf(file);
    if (path === undefined) return null;
    const directory = dirname(path);
    return this.#tsconfigs.getOrInsertComputed(directory, () => {
      try {
        return runUnguarded(() => tsconfigReader().getTsconfig(directory));
      } catch (error) {
        // The tsconfig.json of a package may extend one of its devDependencies, which are not installed.
        if (file.includes('/node_modules/')) return null;
        throw error;
      }
    });
  }
}
