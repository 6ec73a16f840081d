/** The modules of a protocol and of its packages, as scripts of this thread. */
import { realpathSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, relative } from 'node:path';
import { compileFunction } from 'node:vm';
import { withForwardSlashes } from '../../base/files/folders.ts';
import { readText } from '../../base/files/read.ts';
import { errorAt, InputError } from '../../scenario/errors.ts';
import { generatedCodeOf } from '../../simulator/runtime/generated-code.ts';
import { moduleFunctions } from '../../simulator/runtime/globals.ts';
import {
  type CompiledModule,
  type ImportedModule,
  moduleParameters,
  providedModuleOf,
} from '../../simulator/runtime/modules.ts';
import { debugHooks } from '../../simulator/sandbox/debug-hooks.ts';
import { programAdvice, refuseCall, runUnguarded } from '../../simulator/sandbox/guard.ts';
import { callLocation, displayPath, registerGeneratedCode } from '../../simulator/sandbox/stack-trace.ts';
import { namedFunctionsIn } from './compiled-syntax.ts';
import { mapCoverage } from './coverage.ts';
import { type CommonJsCode, type CompileTarget, compileModule, importsOf, isInPackage } from './protocol-compiler.ts';
import { findImport, shippedImportOf } from './protocol-imports.ts';

const require = createRequire(import.meta.url);

interface Script extends CommonJsCode {
  readonly source: string;
  readonly run: CompiledModule['run'];
}

/** A command may load one protocol several times, and a test suite many protocols with the same packages. */
const scripts = { simulation: new Map<string, Script>(), real: new Map<string, Script>() };

export class ProtocolFiles {
  /** The text of each module so far, by its name. It leaves out the packages that tutti brings along. */
  readonly sources = new Map<string, string>();
  readonly #modules = new Map<string, CompiledModule>();
  readonly #mainPath: string;
  readonly #target: CompileTarget;
  readonly #checkFile: (path: string) => void;

  constructor(mainPath: string, target: CompileTarget, checkFile: (path: string) => void) {
    // Imports have real paths too, and the names of modules are relative to this one.
    this.#mainPath = realpathSync(mainPath);
    this.#target = target;
    this.#checkFile = checkFile;
  }

  get paths(): readonly string[] {
    return [...this.#modules.keys()];
  }

  /**
   * Also compiles all that ES modules import, so that the compiler counts towards no time limit of protocol code.
   * @throws InputError
   */
  main(): CompiledModule {
    const main = this.#moduleAt(this.#mainPath, false);
    // The loop also visits the modules that it adds.
    for (const { path, resolve } of this.#modules.values()) {
      const script = scripts[this.#target].get(path);
      for (const specifier of script?.isEsModule ? importsOf(script) : []) {
        try {
          resolve(specifier);
        } catch {
          // The import fails again if it runs, and then has a line.
        }
      }
    }
    return main;
  }

  #moduleAt(path: string, isShipped: boolean): CompiledModule {
    return this.#modules.getOrInsertComputed(path, () => {
      if (!isShipped) this.#checkFile(path);
      const { source, run, isEsModule } = scriptAt(path, this.#target);
      const name = moduleNameOf(path, this.#mainPath);
      if (!isShipped) this.sources.set(name, (this.sources.get(name) ?? '') + source);
      const dependencies = new Map<string, ImportedModule>();
      const find = (specifier: string) => runUnguarded(() => this.#find(specifier, path, isEsModule, isShipped));
      const resolve = (specifier: string) => dependencies.getOrInsertComputed(specifier, find);
      return { name, path, isPackage: isShipped || isPackageOf(path, this.#mainPath), run, resolve };
    });
  }

  #find(specifier: string, importer: string, isEsModule: boolean, isShipped: boolean): ImportedModule {
    const provided = providedModuleOf(specifier);
    if (provided !== undefined) return provided;
    const isSimulated = this.#target === 'simulation';
    const shipped = shippedImportOf(specifier, isSimulated);
    if (shipped !== undefined) return this.#moduleAt(shipped, true);
    if (isBuiltin(specifier)) return isSimulated ? simulatedBuiltin(specifier) : loadedByNode(specifier);
    const path = findImport(specifier, importer, isEsModule);
    if (!path.endsWith('.node')) return this.#moduleAt(path, isShipped);
    if (isSimulated) throw refuseCall('banned', 'loads a native addon', `use plain JavaScript, ${programAdvice}`);
    return loadedByNode(path);
  }
}

/** The functions of Node's modules are switches. But the fake timers of a test replace those of the timers. */
function simulatedBuiltin(specifier: string): ImportedModule {
  const name = specifier.replace(/^node:/, '');
  if (name !== 'timers' && name !== 'timers/promises') return loadedByNode(specifier);
  const exports: unknown = { ...require(specifier), ...moduleFunctions[name] };
  return { exportsOf: () => exports };
}

function loadedByNode(specifier: string): ImportedModule {
  const exports: unknown = require(specifier);
  return { exportsOf: () => exports };
}

/** A protocol may itself lie in a package, as the examples of an installed tutti do. */
export function isPackageOf(path: string, mainPath: string): boolean {
  return (
    isInPackage(`/${relative(dirname(mainPath), path)}`) ||
    (isInPackage(path) && packageOf(path) !== packageOf(mainPath))
  );
}

function packageOf(path: string): string | undefined {
  return /.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(withForwardSlashes(path))?.[0];
}

/** Package managers put a package into different folders, so its name begins at the package. */
export function moduleNameOf(path: string, mainPath: string): string {
  if (isPackageOf(path, mainPath)) return withForwardSlashes(path).replace(/.*\/node_modules\//, 'node_modules/');
  return withForwardSlashes(relative(dirname(mainPath), path));
}

function scriptAt(path: string, target: CompileTarget): Script {
  const source = readText(path);
  const known = scripts[target].get(path);
  if (known?.source === source) return known;
  const compiled = compileModule(path, source, target);
  const { code, mappings } = compiled;
  registerGeneratedCode(
    path,
    generatedCodeOf(mappings, () => runUnguarded(() => namedFunctionsIn(code))),
  );
  if (mappings !== undefined) {
    debugHooks?.fileCompiled({ path, mappings, wrapperLength: 0 });
    if (!isInPackage(path)) mapCoverage(path, { source, code, mappings });
  }
  const script = { ...compiled, source, run: functionOf(path, code) };
  scripts[target].set(path, script);
  return script;
}

function functionOf(path: string, code: string): CompiledModule['run'] {
  try {
    return compileFunction(code, moduleParameters, { filename: path }) as CompiledModule['run'];
  } catch (error) {
    if (!Error.isError(error)) throw error;
    const location = callLocation(error) ?? { file: displayPath(path), line: 0, column: 0 };
    const isAwait = /\bawait\b/.test(error.stack?.split('\n', 2)[1] ?? '');
    throw new InputError([
      isAwait
        ? errorAt(location, 'a protocol cannot `await` at the top level of a module', 'await in `peer` or `boot`')
        : errorAt(location, `syntax error: ${error.message}`, 'correct the syntax'),
    ]);
  }
}
