/** Loads a user's protocol from a TypeScript or JavaScript module. Errors name the user's file and line. */
import { extname, resolve } from 'node:path';
import { FileError } from '../../base/files/file-error.ts';
import { readText } from '../../base/files/read.ts';
import type { ContractViolation, Protocol } from '../../contract/index.ts';
import { errorAt, InputError } from '../../scenario/errors.ts';
import { type ModuleLoader, runUserCode } from '../../simulator/index.ts';
import { moduleLoaderOf } from '../../simulator/runtime/modules.ts';
import { callLocation, describeThrown, displayPath } from '../../simulator/sandbox/stack-trace.ts';
import { fingerprintOf } from './fingerprint.ts';
import { ProtocolFiles } from './protocol-files.ts';
import { validateProtocol } from './validate-protocol.ts';

/** A protocol file after its module has run. */
export interface EvaluatedProtocol {
  /** Undefined if the module threw after calling a banned API. `contractViolations` then has at least one item. */
  readonly protocol: Protocol | undefined;
  /** Evaluates the modules again, which resets the state in their variables. */
  readonly reloadProtocol: ModuleLoader<Protocol>;
  /** A hash of the module and its imports, packages included: 16 hex digits. */
  readonly fingerprint: string;
  /** The paths of the loaded modules. */
  readonly files: readonly string[];
  /** The calls of banned APIs, such as `fs.readFileSync`, that top-level module code made, even if it caught the exception. */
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

/** The CPU time limit for the top-level code of the modules. */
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
  const checkFile = (module: string) => check?.checkFile(module);
  checkFile(path);
  const fileName = displayPath(path);
  const source = readSource(path, fileName);
  const files = new ProtocolFiles(path, 'simulation', checkFile);
  const loader = moduleLoaderOf(files.main());
  const reloadProtocol = (seed: string) => {
    const evaluate = loader(seed);
    return () => defaultExport(evaluate() as ModuleExports, fileName) as Protocol;
  };
  const load = () => validateProtocol(reloadProtocol('')(), fileName, source);
  const { ended, value, thrown, contractViolations } = runUserCode(load, timeLimitMs);
  if (ended === 'timed-out') {
    throw InputError.of(
      fileName,
      `loading this file takes longer than ${timeLimitMs} ms`,
      'move long computations out of the module code, into handlers or timers',
    );
  }
  if (ended === 'threw' && contractViolations.length === 0) throw loadError(thrown, path);
  const fingerprint = fingerprintOf([...files.sources]);
  return { protocol: value, reloadProtocol, fingerprint, files: files.paths, contractViolations };
}

/** Loads the protocol for a real cluster, with Node's own promises, timers and modules. @throws InputError */
export function loadRealProtocol(file: string): Protocol {
  const path = resolve(file);
  const fileName = displayPath(path);
  const source = readSource(path, fileName);
  try {
    const evaluate = moduleLoaderOf(new ProtocolFiles(path, 'real', () => {}).main())('');
    return validateProtocol(defaultExport(evaluate() as ModuleExports, fileName), fileName, source);
  } catch (thrown) {
    throw loadError(thrown, path);
  }
}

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
