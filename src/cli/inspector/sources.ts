/** The source files that the debugger sees. Each file appears as one script, even if several threads have loaded it. */
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import type { SourceMappedFile } from '../../simulator/sandbox/debug-hooks.ts';
import { compiledPositions, type Positions, unchangedPositions } from './positions.ts';

/** The debugger sees one execution context. */
export const contextId = 1;

export interface SourceFile {
  /** The id that the debugger knows. Each thread has its own ids. */
  readonly scriptId: string;
  readonly path: string;
  readonly url: string;
  readonly text: string;
  readonly lineCount: number;
}

export class Sources {
  readonly #files = new Map<string, SourceFile>();
  readonly #compiled = new Map<string, SourceMappedFile>();
  readonly #announce: (scriptParsed: object) => void;

  constructor(announce: (scriptParsed: object) => void) {
    this.#announce = announce;
  }

  get all(): readonly SourceFile[] {
    return [...this.#files.values()];
  }

  /** Returns the file with this script id. @throws Error with V8's message if there is none. */
  withId(scriptId: string): SourceFile {
    const file = this.all.find((each) => each.scriptId === scriptId);
    if (file === undefined) throw new Error(`No script for id: ${scriptId}`);
    return file;
  }

  /**
   * Returns the file, and announces it to the debugger if it is new. Returns undefined if the file is not on the real
   * disk, for example because a program wrote it to its simulated disk.
   */
  open(path: string): SourceFile | undefined {
    const known = this.#files.get(path);
    if (known !== undefined) return known;
    const text = readIfPossible(path);
    if (text === undefined) return undefined;
    const scriptId = String(this.#files.size + 1);
    const file = { scriptId, path, url: pathToFileURL(path).href, text, lineCount: text.split('\n').length };
    this.#files.set(path, file);
    this.#announce(scriptParsedOf(file));
    return file;
  }

  setCompiled(file: SourceMappedFile): void {
    this.#compiled.set(file.path, file);
  }

  /** Returns the position mapping for the file's latest compilation. */
  positionsOf({ path, lineCount }: SourceFile): Positions {
    const compiled = this.#compiled.get(path);
    return compiled === undefined ? unchangedPositions(lineCount) : compiledPositions(compiled);
  }
}

function readIfPossible(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}

function scriptParsedOf({ scriptId, url, text, lineCount }: SourceFile): object {
  return {
    scriptId,
    url,
    startLine: 0,
    startColumn: 0,
    endLine: lineCount - 1,
    endColumn: text.length - text.lastIndexOf('\n') - 1,
    length: text.length,
    executionContextId: contextId,
    // Without a hash, VS Code assumes that the script is the file on disk.
    hash: '',
    // If the user has compiled the file, the debugger follows its source map by itself.
    sourceMapURL: [...text.matchAll(/^\/\/# sourceMappingURL=(\S+)/gm)].at(-1)?.[1] ?? '',
  };
}
