/**
 * Finds the line of a protocol that calls its host, on the stack of that call. The protocols that ship with tutti get
 * no lines, because they are not the project's code, and an installed package has only their compiled form.
 */
import { relative, resolve } from 'node:path';
import { withForwardSlashes } from '../../base/files/folders.ts';
import { isInProject, projectOf } from '../../base/files/project.ts';
import { calleeAt, isCodeFile, linesOfCode, readIfPossible } from '../../base/files/source-text.ts';
import type { SourceFinder, SourceLine } from '../../simulator/index.ts';
import { runUnguarded } from '../../simulator/sandbox/guard.ts';
import { ownerOfCode, projectLocation } from '../../simulator/sandbox/stack-trace.ts';

/** Reaches below the frames of the simulator, of the contract's helpers, of a wrapper and of a small package. */
const stackDepth = 24;

/** The script in which the simulator runs. The frames below it belong to the caller of tutti, such as a test. */
const batchScript = 'tutti-batch';

export class ProtocolSources implements SourceFinder {
  /** By the position in the running code. */
  readonly #lines = new Map<string, SourceLine | undefined>();
  readonly #owners = new Map<string, ReturnType<typeof ownerOfCode>>();
  readonly #texts = new Map<string, string | undefined>();

  readonly #modules: readonly string[];

  /** Quotes only the files of the project, and the `modules` of the protocol. */
  constructor(modules: readonly string[] = []) {
    this.#modules = modules;
  }

  lineOfCall(): SourceLine | undefined {
    const callers = this.#projectCallers();
    const frame = callers.at(-1);
    if (frame === undefined) return undefined;
    const position = `${frame.getFileName()}:${frame.getLineNumber()}:${frame.getColumnNumber()}`;
    if (!this.#lines.has(position))
      this.#lines.set(
        position,
        runUnguarded(() => this.#translate(callers.length - 1)),
      );
    return this.#lines.get(position);
  }

  textOf(file: string): string | undefined {
    return this.#texts.get(file);
  }

  /** The project's frames from the top of the stack, up to the first one that is no wrapper of the host. */
  #projectCallers(): readonly NodeJS.CallSite[] {
    const frames = captureStack((_error, all) => all) as readonly NodeJS.CallSite[];
    const callers: NodeJS.CallSite[] = [];
    for (const [index, frame] of frames.entries()) {
      const file = frame.getFileName() ?? '';
      const owner = this.#owners.getOrInsertComputed(file, () => runUnguarded(() => ownerOfCode(file)));
      if (file === batchScript || owner === 'shipped-protocol') break;
      if (owner !== 'project') continue;
      callers.push(frame);
      if (!isWrapper(frame, frames[index - 1])) break;
    }
    return callers;
  }

  /** Test runners apply their source maps only to the text of a stack. That is slow, so each position needs it once. */
  #translate(wrapperCount: number): SourceLine | undefined {
    const location = projectLocation({ stack: captureStack(Error.prepareStackTrace) }, wrapperCount);
    if (location === undefined || !isCodeFile(location.file)) return undefined;
    if (!this.#modules.includes(resolve(location.file)) && !isInProject(projectOf('.'), location.file))
      return undefined;
    const file = withForwardSlashes(relative('.', resolve(location.file)));
    const text = this.#texts.getOrInsertComputed(file, () => readIfPossible(file));
    // The file may have been edited since it was loaded, or a loader may have compiled it without a source map.
    const isCall = calleeAt(linesOfCode(text ?? '')[location.line - 1] ?? '', location.column) !== undefined;
    return isCall ? { file, line: location.line } : undefined;
  }
}

/** The `send` of `{ ...host, send }` calls the host's `send`. All packets pass that line, so its caller says more. */
function isWrapper(frame: NodeJS.CallSite, callee: NodeJS.CallSite | undefined): boolean {
  const name = frame.getFunctionName();
  return name !== null && name === callee?.getFunctionName() && frame.getTypeName() === 'Object';
}

function captureStack(format: typeof Error.prepareStackTrace): unknown {
  const { stackTraceLimit } = Error;
  const hadFormat = Object.hasOwn(Error, 'prepareStackTrace');
  const { prepareStackTrace } = Error;
  Error.stackTraceLimit = format === prepareStackTrace ? 2 * stackDepth : stackDepth;
  Error.prepareStackTrace = format;
  try {
    return new Error().stack;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
    if (hadFormat) Error.prepareStackTrace = prepareStackTrace;
    else Reflect.deleteProperty(Error, 'prepareStackTrace');
  }
}
