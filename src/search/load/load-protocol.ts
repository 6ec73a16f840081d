/**
 * Loads a user's protocol from a TypeScript or JavaScript module. `jiti` finds and compiles each module once, so every
 * version of Node behaves the same. Each evaluation runs the modules again, except CommonJS files and packages, which
 * Node keeps. Errors name the user's file and line.
 */
import { createRequire, Module as NodeModule, SourceMap } from 'node:module';
import { dirname, extname, relative, resolve } from 'node:path';
import type { Jiti, TransformOptions, TransformResult } from 'jiti';
import { FileError } from '../../base/files/file-error.ts';
import { readText } from '../../base/files/read.ts';
import * as bytes from '../../contract/bytes/index.ts';
import type { ContractViolation, Protocol } from '../../contract/index.ts';
import * as contract from '../../contract/index.ts';
import { errorAt, InputError } from '../../scenario/errors.ts';
import { debugHooks } from '../../simulator/sandbox/debug-hooks.ts';
import { runUnguarded } from '../../simulator/sandbox/guard.ts';
import { callLocation, describeThrown, displayPath, translatePositions } from '../../simulator/sandbox/stack-trace.ts';
import { runUserCode } from '../../simulator/sandbox/user-code.ts';
import { fingerprintOf } from './fingerprint.ts';
import { validateProtocol } from './validate-protocol.ts';

/** A protocol file after its module has run. */
export interface EvaluatedProtocol {
  /** Undefined if the module threw after calling a banned API. `contractViolations` then has at least one item. */
  readonly protocol: Protocol | undefined;
  /** Evaluates the modules again, which resets the state in their variables. */
  readonly reloadProtocol: () => Protocol;
  /** A hash of the module and its imports, without packages: 16 hex digits. */
  readonly fingerprint: string;
  /** The paths of the loaded modules. It lacks the CommonJS modules and packages that Node had loaded before. */
  readonly files: readonly string[];
  /** The calls of banned APIs, such as `Date.now`, that top-level module code made, even if it caught the exception. */
  readonly contractViolations: readonly ContractViolation[];
}

/** Decides which code may be loaded. Its methods throw an `InputError`. */
export interface LoadCheck {
  checkFile(path: string): void;
  /** `paths` are the files and folders from which the program finds its code. */
  checkProgram(name: string, paths: readonly string[]): void;
}

interface LoadOptions {
  readonly timeLimitMs?: number;
  readonly check?: LoadCheck | undefined;
}

/** The CPU time limit for a module's top-level code. */
const defaultTimeLimitMs = 10_000;

/**
 * Loads the protocol in a file. The path is relative to the working directory.
 *
 * @throws InputError if the file exports no valid protocol. If the cause is a call of a banned API, nothing is thrown,
 * and the call is listed in `contractViolations`.
 */
export function loadProtocol(
  file: string,
  { timeLimitMs = defaultTimeLimitMs, check }: LoadOptions = {},
): EvaluatedProtocol {
  const path = resolve(file);
  const checkFile = (module: string) => runUnguarded(() => check?.checkFile(module));
  checkFile(path);
  const fileName = displayPath(path);
  const source = readSource(path, fileName);
  const { evaluate, sources } = createModuleEvaluator(path, source, checkFile);
  const loadedBefore = new Set(Object.keys(requireModule.cache));

  const reloadProtocol = () => defaultExport(evaluate(), fileName) as Protocol;
  const load = () => validateProtocol(reloadProtocol(), fileName, source);
  const { ended, value, thrown, contractViolations } = checkingRequires(checkFile, () =>
    runUserCode(load, timeLimitMs),
  );
  if (ended === 'timed-out') {
    throw InputError.of(
      fileName,
      `loading this file takes longer than ${timeLimitMs} ms`,
      'move long computations out of the module code, into handlers or timers',
    );
  }
  if (ended === 'threw' && contractViolations.length === 0) throw loadError(thrown, path);
  const fingerprint = fingerprintOf([...sources].map(([file, text]) => [relative(dirname(path), file), text]));
  const files = [...sources.keys(), ...Object.keys(requireModule.cache).filter((each) => !loadedBefore.has(each))];
  return { protocol: value, reloadProtocol, fingerprint, files, contractViolations };
}

/** `jiti` leaves CommonJS files and packages to Node. */
function checkingRequires<Value>(checkFile: (path: string) => void, action: () => Value): Value {
  const { prototype } = NodeModule;
  const load: (path: string) => void = Reflect.get(prototype, 'load');
  Reflect.set(prototype, 'load', function (this: NodeModule, path: string) {
    checkFile(path);
    load.call(this, path);
  });
  try {
    return action();
  } finally {
    Reflect.set(prototype, 'load', load);
  }
}

const requireModule = createRequire(import.meta.url);

/** The modules of this package that protocol files may import, even if it is not installed beside them. */
export const tuttiModules = {
  'tutti/contract': contract,
  'tutti/bytes': bytes,
  get tutti(): never {
    throw new Error("a protocol imports 'tutti/contract' and 'tutti/bytes', not 'tutti'");
  },
};

function readSource(path: string, displayPath: string): string {
  if (!/^\.[cm]?[jt]s$/.test(extname(path))) {
    throw InputError.of(displayPath, 'is not a TypeScript or JavaScript file', 'give a .ts, .mts, .js or .mjs file');
  }
  try {
    return readText(path);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw InputError.of(displayPath, error.description, 'give the path of a file, relative to the current folder');
  }
}

/** Returns the module's default export. For a CommonJS module, returns the exports object itself. */
function defaultExport(exports: ModuleExports, displayPath: string): unknown {
  if ('default' in exports) return exports.default;
  if (!Object.hasOwn(exports, '__esModule') && Object.keys(exports).length > 0) return exports;
  throw InputError.of(displayPath, 'has no default export', 'write `export default protocol`');
}

function loadError(thrown: unknown, path: string): InputError {
  if (thrown instanceof InputError) return thrown;
  const description = describeThrown(thrown);
  const location = callLocation(thrown) ?? { file: displayPath(path), line: 0, column: 0 };
  if (isNotFound(thrown)) {
    const message = description.replace(/^Error: C/, 'c');
    return new InputError([errorAt(location, message, 'correct the import, or install the package')]);
  }
  return new InputError([errorAt(location, `throws while it is loaded: ${description}`, 'correct the module code')]);
}

function isNotFound(thrown: unknown): boolean {
  return thrown instanceof Error && 'code' in thrown && /MODULE_NOT_FOUND|ERR_PACKAGE_PATH/.test(String(thrown.code));
}

/** A module's exports by name, including `default`. */
type ModuleExports = Readonly<Record<string, unknown>>;

/** Wraps a module's code, so that `jiti` returns a `CompiledModule` instead of running the code. */
const moduleHead =
  "module.exports = new (require('tutti:loader').CompiledModule)(require, function (exports, require, module) { ";
/** The text before a module's first line, which shifts the columns of that line. `jiti` adds the first part. */
const wrapper = `(function (exports, require, module, __filename, __dirname, jitiImport, jitiESMResolve) { ${moduleHead}`;
const inlineMapMark = '\n//# sourceMappingURL=data:application/json;charset=utf-8;base64,';
const syntaxErrorMark = 'exports.__JITI_ERROR__ = ';

export const jitiOptions = {
  fsCache: false,
  moduleCache: false,
  tryNative: false,
  interopDefault: true,
  debug: false,
};

/** Loads the TypeScript compiler `jiti` on demand, because it is large. */
export function loadCompiler(): typeof import('jiti') {
  return requireModule('jiti');
}

let sharedCompiler: Jiti | undefined;

interface Module {
  readonly exports: ModuleExports;
}

type ModuleFunction = (exports: ModuleExports, require: (name: string) => unknown, module: Module) => void;

/**
 * A module as a function that each run calls again. A new script for each run would lose V8's optimized code, and the
 * protocol would always run in the interpreter.
 */
class CompiledModule {
  /** Returns the exports. `modules` has the modules that this evaluation of the protocol has begun. */
  readonly evaluate: (modules: Map<ModuleFunction, Module>) => ModuleExports;

  constructor(jiti: Jiti, run: ModuleFunction) {
    const imports = new Map<string, unknown>();
    const find = (name: string) => (Object.hasOwn(tuttiModules, name) ? Reflect.get(tuttiModules, name) : jiti(name));
    this.evaluate = (modules) => {
      const begun = modules.get(run);
      if (begun !== undefined) return begun.exports;
      const module = { exports: {} };
      modules.set(run, module);
      const require = (name: string) => {
        const imported = imports.getOrInsertComputed(name, () => find(name));
        return imported instanceof CompiledModule ? imported.evaluate(modules) : imported;
      };
      require.resolve = jiti.resolve;
      run(module.exports, require, module);
      return module.exports;
    };
  }
}

interface ModuleEvaluator {
  /** Runs the module and its imports. Exceptions of the user's code propagate. */
  evaluate(): ModuleExports;
  /** The sources compiled so far, by path. */
  readonly sources: ReadonlyMap<string, string>;
}

/** A syntax error is thrown as an `InputError` when the module is evaluated. */
function createModuleEvaluator(path: string, source: string, checkFile: (path: string) => void): ModuleEvaluator {
  const { createJiti } = loadCompiler();
  sharedCompiler ??= createJiti(import.meta.url, jitiOptions);
  const compiler = sharedCompiler;
  const sources = new Map<string, string>();
  const transform = (request: TransformOptions): TransformResult => {
    checkFile(request.filename ?? path);
    const { code } = compile(request, compiler);
    sources.set(request.filename ?? '', request.source);
    return { code: `${moduleHead}${code.replace(/^#!/, '//')}\n});` };
  };
  const jiti = createJiti(path, { ...jitiOptions, transform, virtualModules: { 'tutti:loader': { CompiledModule } } });
  // Loads the compiler now, so that this does not count towards the time limit of module code.
  compiler.transform({ source: '', filename: path });
  let main: CompiledModule | undefined;
  const evaluate = () => {
    main ??= jiti.evalModule(source, { filename: path, async: false, forceTranspile: true }) as CompiledModule;
    return main.evaluate(new Map());
  };
  return { evaluate, sources };
}

/** Compiles with the determinism guard turned off, because the compiler may call banned APIs such as `Date.now`. */
function compile(source: TransformOptions, compiler: Jiti): TransformResult {
  return runUnguarded(() => {
    const file = source.filename ?? '';
    const babel = { sourceFileName: file, sourceMaps: 'inline', inputSourceMap: false };
    const compiled = compiler.transform({ ...source, babel });
    if (compiled.startsWith(syntaxErrorMark)) throw syntaxError(file, compiled.slice(syntaxErrorMark.length));
    const end = compiled.lastIndexOf(inlineMapMark);
    if (end < 0) return { code: compiled };
    registerSourceMap(file, compiled.slice(end + inlineMapMark.length));
    return { code: compiled.slice(0, end) };
  });
}

/** Compiling keeps line numbers and changes columns; the source map restores them. */
function registerSourceMap(file: string, encodedMap: string): void {
  const payload = () => JSON.parse(Buffer.from(encodedMap, 'base64').toString());
  debugHooks?.fileCompiled({ path: resolve(file), mappings: payload().mappings, wrapperLength: wrapper.length });
  let map: SourceMap | undefined;
  translatePositions(resolve(file), (line, column) => {
    map ??= new SourceMap(payload());
    const entry = map.findEntry(line - 1, column - 1 - (line === 1 ? wrapper.length : 0));
    return 'originalLine' in entry ? { line: entry.originalLine + 1, column: entry.originalColumn + 1 } : undefined;
  });
}

function syntaxError(file: string, details: string): InputError {
  const { line, column, message } = JSON.parse(details) as { line: number; column: number; message: string };
  const location = { file: displayPath(file), line, column: column + 1 };
  // On Windows, the compiler begins its message with the root of the drive.
  const reason = message.replace(/^\w:\\: /, '').trim();
  return new InputError([errorAt(location, `syntax error: ${reason}`, 'correct the syntax')]);
}
