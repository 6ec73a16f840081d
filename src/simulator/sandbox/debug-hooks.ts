/** The calls by which a run informs a debugger. Only the thread of `tutti replay --inspect` has these hooks. */

/** One process of a `run:` program. */
export interface ProgramThread {
  readonly threadId: number;
  readonly node: string;
  /** The real folder that the process sees at `mountPoint`. */
  readonly sourceRoot: string;
  readonly mountPoint: string;
}

/** A file whose running code differs from its source. */
export interface SourceMappedFile {
  /** The real path. */
  readonly path: string;
  /** The field of that name in its source map. */
  readonly mappings: string;
  /** The length of a wrapper before the first line, which the source map does not count. */
  readonly wrapperLength: number;
}

export interface DebugHooks {
  /** Call this before the thread runs code of the program. Blocks until the debugger has attached to it. */
  threadStarted(thread: ProgramThread): void;
  /** Call this before the file runs. */
  fileCompiled(file: SourceMappedFile): void;
  /** The code from now on may take this much CPU time; 0 means any. The debugger enforces it. */
  setTimeLimit(ms: number): void;
  /** Whether a thread has been paused at any time since the last call. */
  wasPaused(): boolean;
}

export let debugHooks: DebugHooks | undefined;

export function installDebugHooks(hooks: DebugHooks): void {
  debugHooks = hooks;
}
