/** Reads the frames in the stack traces that Python, Go, Node and Java print. */

export interface StackFrame {
  readonly file: string;
  readonly line: number;
  readonly functionName: string | undefined;
  /** Python prints its frames before the error, the outermost first. The others begin with the error. */
  readonly precedesError: boolean;
  /** Whether it belongs to the runtime or to an installed package. */
  readonly isLibrary: boolean;
}

const formats = [
  {
    // Python. The lines of an exception group begin with a bar.
    frame: /^[ |]+File "(?<file>.+)", line (?<line>\d+)(?:, in (?<name>.+))?$/,
    library: /\/lib(64)?\/python\d|(site|dist)-packages\/|^<frozen /,
    precedesError: true,
  },
  {
    // Go. The function has the line before.
    frame: /^\t(?<file>\S.*\.(?:go|s)):(?<line>\d+)/,
    library: /\w\/go[^/]*\/src\/|@v\d|\/vendor\/|^\t(runtime|internal\/runtime|sync)\//,
  },
  {
    // Java
    frame: /^\tat (?:\S*\/)?(?<name>[\w.$<>]+)\((?<file>\w+\.\w+):(?<line>\d+)\)/,
    library: /^\tat (javax?|jdk|sun|kotlin|scala)\./,
  },
  {
    // Node
    frame: /^ +at (?:async )?(?:(?<name>.+?) \()?(?:file:\/\/)?(?<file>.+?):(?<line>\d+):\d+\)?(?: \{)?$/,
    library: /[ (]node:|\/node_modules\//,
  },
];

/** `main.(*Store).save({0x4b, 0x3})` */
const goCall = /^(\S+)\([^()]*\)$/;

/** Undefined unless the line is a frame with a file and a line number. */
export function parseFrame(text: string, previousText: string): StackFrame | undefined {
  for (const { frame, library, precedesError = false } of formats) {
    const { file, line, name } = frame.exec(text)?.groups ?? {};
    if (file === undefined) continue;
    // Node throws each rejection that has no stack from here, so this frame says nothing about the bug.
    if (file === 'node:internal/process/promises') return undefined;
    const functionName = name ?? goCall.exec(previousText)?.[1];
    return { file, line: Number(line), functionName, precedesError, isLibrary: library.test(text) };
  }
  return undefined;
}

/** Go's loggers panic for their caller. Their own frames are the same for each bug. */
export function panicsForCaller({ functionName = '' }: StackFrame): boolean {
  return /\.Panic(f|ln|w)?$/.test(functionName);
}

/** Of two frames of one stack, the one to show: the inner one, unless only the outer one is the user's code. */
export function preferredFrame(inner: StackFrame | undefined, outer: StackFrame | undefined): StackFrame | undefined {
  return inner === undefined || (inner.isLibrary && outer?.isLibrary === false) ? outer : inner;
}
