/**
 * Each simulated process is a worker thread. Its module loader makes these calls to the simulator's thread, which
 * caches results across processes.
 */

import type { SourceLine } from '../../../simulator/index.ts';

export type ModuleFormat = 'module' | 'commonjs';

export interface CompiledSource {
  readonly code: string;
  readonly format: ModuleFormat;
}

/** A syntax error, or a wrong `tsconfig.json`. Line and column count from 1. */
export interface CompileError {
  readonly message: string;
  readonly line: number;
  readonly column: number;
}

/** V8's code cache of one module. It holds bytecode, and no state of any process. */
export interface CachedCode {
  /** A checksum of the source. V8 itself compares only the length. */
  readonly checksum: number;
  /**
   * How many events (packets, timers, …) the process had handled when it saved this cache. V8 compiles lazily, so a
   * later cache covers more code.
   */
  readonly events: number;
  /** In shared memory. */
  readonly bytes: Uint8Array;
}

/** V8's code cache of `main.cjs`, the part of tutti that runs in each process. `events` is as in `CachedCode`. */
export interface BundleCode {
  readonly events: number;
  readonly bytes: Uint8Array;
}

/** The code of a stack frame. Undefined if it may be the project's, but its line is in doubt. */
export type FrameOwner = SourceLine | { readonly library: string } | undefined;

/** The package of a file, or else the file itself, such as a module of Node. */
export function libraryOf(file: string): string {
  return /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1] ?? file;
}

/** Paths are as the simulated process sees them. */
export interface ModuleCalls {
  /** Without `format`, the result is CommonJS unless the source awaits at its top level. */
  compile(file: string, source: string, format: ModuleFormat | undefined): CompiledSource | CompileError;
  /** The paths that a specifier stands for, by `paths` and `baseUrl` of the importer's `tsconfig.json`. */
  aliases(specifier: string, importer: string): readonly string[];
  /** Replaces positions in compiled TypeScript with those in the source. */
  applySourceMaps(stack: string): string;
  /** Only in a run that records source lines. Line and column count from 1. */
  ownerOfFrame(file: string, line: number, column: number): FrameOwner;
  /** Sets the line for the system calls that follow. */
  setSource(source: SourceLine | undefined): void;
  /** Cached module resolutions and sources of installed packages. All are dropped when one of their files changes. */
  loadLookups(): ReadonlyMap<string, unknown>;
  /** `realPath` is the file on the real disk whose change drops the cache. */
  saveLookup(key: string, value: unknown, realPath: string | undefined): void;
  /** Keyed by the path or URL of the module. */
  loadCode(): ReadonlyMap<string, CachedCode>;
  saveCode(code: ReadonlyMap<string, CachedCode>): void;
  saveBundleCode(code: BundleCode): void;
}
