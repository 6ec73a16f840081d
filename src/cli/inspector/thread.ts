/** One debugged thread. Translates between its scripts and breakpoints, and those that the debugger knows. */
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { shippedPath } from '../../base/installation/shipped-files.ts';
import type { ProgramThread } from '../../simulator/sandbox/debug-hooks.ts';
import type { Position, Positions } from './positions.ts';
import type { SourceFile, Sources } from './sources.ts';
import type { Fields, WorkerSession } from './workers.ts';

/** A breakpoint as the debugger has requested it, with a position in the source file. */
export interface Breakpoint {
  readonly breakpointId: string;
  readonly position: Position;
  readonly condition: string | undefined;
  isIn(file: SourceFile): boolean;
}

export type ScriptLocation = Position & { readonly scriptId: string };

export interface ParsedScript {
  /** The script's id and URL within its thread. The debugger sees those of `file` instead. */
  readonly scriptId: string;
  readonly url: string;
  readonly file: SourceFile;
  readonly positions: Positions;
}

/**
 * A regex for the URL of tutti's own code. Special characters become wildcards, because Node's inspector and
 * `pathToFileURL` encode them differently.
 */
const ownFolder = pathToFileURL(shippedPath('dist/')).href.replace(/(?:%\w\w|[^\w/:-])+/g, '[^/]+');

/**
 * Patterns for the scripts that stepping skips and stacks omit: Node's internals, and tutti except its built-in
 * protocols.
 */
const hiddenInPrograms = ['^(?!file:)', `^${ownFolder}(?!protocols/)`];
/** A protocol runs in the same thread as tutti's dependencies, so those are hidden too. */
const hiddenInProtocols = [...hiddenInPrograms, '/node_modules/(?:@swc|seedrandom|yaml|zod)/'];

export class InspectedThread {
  readonly session: WorkerSession;
  /** Undefined for the thread of a protocol. */
  readonly program: ProgramThread | undefined;
  readonly hiddenUrls: readonly string[];
  readonly #sources: Sources;
  /** The scripts, keyed by their script id within this thread. */
  readonly #scripts = new Map<string, ParsedScript>();
  /** Maps each breakpoint's id within this thread to the id that the debugger knows. */
  readonly #breakpointIds = new Map<string, string>();

  constructor(session: WorkerSession, sources: Sources, program: ProgramThread | undefined) {
    this.session = session;
    this.program = program;
    this.hiddenUrls = program === undefined ? hiddenInProtocols : hiddenInPrograms;
    this.#sources = sources;
  }

  get scripts(): readonly ParsedScript[] {
    return [...this.#scripts.values()];
  }

  /** Registers a script that the thread has loaded. Returns undefined if the script is hidden from the debugger. */
  addScript(scriptId: string, url: string): ParsedScript | undefined {
    if (this.hiddenUrls.some((pattern) => new RegExp(pattern).test(url))) return undefined;
    const path = this.#realPathOf(url);
    const file = path === undefined ? undefined : this.#sources.open(path);
    if (file === undefined) return undefined;
    const script = { scriptId, url, file, positions: this.#sources.positionsOf(file) };
    this.#scripts.set(scriptId, script);
    return script;
  }

  /** Returns the location at which V8 will stop, if there is one. */
  async setBreakpoint(breakpoint: Breakpoint, { url, positions }: ParsedScript): Promise<ScriptLocation | undefined> {
    const position = positions.toCode(breakpoint.position);
    if (position === undefined) return undefined;
    const { result } = await this.session.request('Debugger.setBreakpointByUrl', {
      // V8 rejects two identical requests, but two breakpoints may map to the same code. The id makes the pattern
      // unique.
      urlRegex: `^(?:${RegExp.escape(url)}|breakpoint ${breakpoint.breakpointId})$`,
      ...position,
      condition: breakpoint.condition,
    });
    if (result === undefined) return undefined;
    this.#breakpointIds.set(result.breakpointId, breakpoint.breakpointId);
    return this.translate(result.locations[0]);
  }

  removeBreakpoint(id: string): void {
    for (const [breakpointId, debuggerId] of this.#breakpointIds) {
      if (debuggerId === id) void this.session.request('Debugger.removeBreakpoint', { breakpointId });
    }
  }

  scriptWithId(scriptId: string): ParsedScript | undefined {
    return this.#scripts.get(scriptId);
  }

  /** Translates a source location from the debugger to this thread's script and compiled position. */
  toCode({ scriptId, lineNumber, columnNumber = 0 }: ScriptLocation): ScriptLocation | undefined {
    const script = this.scripts.findLast(({ file }) => file.scriptId === scriptId);
    const position = script?.positions.toCode({ lineNumber, columnNumber });
    return script && position && { scriptId: script.scriptId, ...position };
  }

  /**
   * Copies an inspector message from this thread, translating ids and locations for the debugger and dropping hidden
   * frames.
   */
  translate<Message>(message: Message): Message {
    return JSON.parse(JSON.stringify(message), (key, value) => {
      if (key === 'hitBreakpoints') return value.flatMap((id: string) => this.#breakpointIds.get(id) ?? []);
      if (key === 'callFrames') return value.filter((frame: Fields) => (frame.location ?? frame).scriptId !== '0');
      return typeof value?.scriptId === 'string' && 'lineNumber' in value ? this.#toSource(value) : value;
    });
  }

  #toSource(location: ScriptLocation): Fields {
    const script = this.#scripts.get(location.scriptId);
    if (script === undefined) return { ...location, scriptId: '0' };
    const { scriptId, url } = script.file;
    return { ...location, ...script.positions.toSource(location), scriptId, ...('url' in location && { url }) };
  }

  #realPathOf(url: string): string | undefined {
    // Accept only valid file URLs, because a program can give a `node:vm` script any name.
    if (!/^file:\/\/\/(?!.*%(?:2f|(?![\da-f]{2})))/i.test(url)) return undefined;
    if (this.program === undefined) return fileURLToPath(url);
    const { mountPoint, sourceRoot } = this.program;
    const path = fileURLToPath(url, { windows: false });
    return path.startsWith(`${mountPoint}/`) ? join(sourceRoot, path.slice(mountPoint.length)) : undefined;
  }
}
