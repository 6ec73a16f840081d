/**
 * Evaluates the compiled modules of a protocol and of its packages, in Node and in a browser. Each run evaluates them
 * again, which resets their variables. The compiled functions stay, because a new script for each run would lose V8's
 * optimized code.
 */
import * as bytes from '../../contract/bytes/index.ts';
import * as contract from '../../contract/index.ts';
import { guard } from '../sandbox/guard.ts';
import { asyncHelpers } from './async-functions.ts';
import { runJobs } from './jobs.ts';
import { resetProcess } from './machine.ts';
import { runInScope, running, StaticScope } from './scope.ts';

export const moduleParameters = ['exports', 'require', 'module', '__filename', '__dirname'];

export interface CompiledModule {
  /** Equal on all machines. It keys the randomness of the module's top level. */
  readonly name: string;
  readonly path: string;
  readonly isPackage: boolean;
  /** The CommonJS code, as a function of `moduleParameters`. */
  readonly run: (...values: unknown[]) => void;
  /** @throws if there is no such module. */
  resolve(specifier: string): ImportedModule;
}

/** A module that tutti evaluates, or one that exists already, such as `tutti/contract` and `node:util`. */
export type ImportedModule = CompiledModule | { exportsOf(): unknown };

/** Starts a run. Each call of the result evaluates the user's own modules again, but packages only once. */
export type ModuleLoader<Value> = (seed: string) => () => Value;

interface Module {
  exports: unknown;
}

type Modules = Map<CompiledModule, Module>;

/** The default export of a CommonJS module without one is the whole module, as in Node. */
const interopHelpers = {
  _interop_require_default: (exports: { __esModule?: boolean } | undefined) =>
    exports?.__esModule && 'default' in exports ? exports : { default: exports },
};

/** The modules that need no file: tutti's replacements for helpers of swc, and those of the contract. */
export function providedModuleOf(specifier: string): ImportedModule | undefined {
  const exports = providedModules.get(specifier);
  if (exports !== undefined) return { exportsOf: () => exports };
  // Each of these globals is a switch.
  const name = /^(?:node:)?(process|console)$/.exec(specifier)?.[1];
  return name === undefined ? undefined : { exportsOf: () => Reflect.get(globalThis, name) };
}

const providedModules = new Map<string, object>([
  ['tutti/contract', contract],
  ['tutti/bytes', bytes],
  ...Object.entries({ ...asyncHelpers, ...interopHelpers }).map(
    ([name, helper]) => [`@swc/helpers/_/${name}`, { _: helper }] as const,
  ),
]);

export function moduleLoaderOf(main: CompiledModule): ModuleLoader<unknown> {
  return (seed) => {
    const packages: Modules = new Map();
    resetProcess();
    const evaluate = () => new Evaluation(seed, packages).evaluateMain(main);
    return () => (packages.size === 0 ? withoutEarlierGlobals(evaluate) : evaluate());
  };
}

class Evaluation {
  readonly #seed: string;
  readonly #packages: Modules;
  readonly #ownModules: Modules = new Map();

  constructor(seed: string, packages: Modules) {
    this.#seed = seed;
    this.#packages = packages;
  }

  /** The jobs of the top level run before any process starts. */
  evaluateMain(main: CompiledModule): unknown {
    const exports = this.#exportsOf(main);
    if (running.hasJobs) runInScope(new StaticScope(this.#seed), runJobs);
    return exports;
  }

  #exportsOf(compiled: ImportedModule): unknown {
    if ('exportsOf' in compiled) return compiled.exportsOf();
    const modules = compiled.isPackage ? this.#packages : this.#ownModules;
    const begun = modules.get(compiled);
    if (begun !== undefined) return begun.exports;
    const { name, path, run } = compiled;
    const require = this.#requireOf(compiled);
    const module = { exports: {}, require };
    modules.set(compiled, module);
    const values = [module.exports, require, module, path, path.replace(/[\\/][^\\/]*$/, '')];
    const violationCount = guard.contractViolations.length;
    try {
      runInScope(new StaticScope(`${this.#seed} ${name}`), () => run.apply(module.exports, values));
    } catch (error) {
      modules.delete(compiled);
      throw error;
    }
    if (compiled.isPackage) forgiveBannedCalls(violationCount);
    return module.exports;
  }

  #requireOf(importer: CompiledModule): (specifier: string) => unknown {
    const require = (specifier: string): unknown => {
      // Node's own `createRequire` would load code that tutti has neither checked nor compiled.
      if (specifier === 'module' || specifier === 'node:module') return { createRequire: () => require };
      return this.#exportsOf(importer.resolve(specifier));
    };
    return require;
  }
}

/** A package that has loaded despite a refusal has only probed, for example for an optional native addon. */
function forgiveBannedCalls(earlierCount: number): void {
  if (guard.contractViolations.length === earlierCount) return;
  const others = guard.contractViolations.splice(earlierCount).filter(({ check }) => check !== 'banned');
  guard.contractViolations.push(...others);
}

/** Node's `fetch` adds these when a package first touches one of its classes, and cannot add them again. */
const isOfNode = (name: string | symbol) => typeof name === 'symbol' && String(name.description).startsWith('undici');

/** The globals that modules have added. */
const addedGlobals = new Set<string | symbol>();

/**
 * Some packages, such as Yjs, mark `globalThis` to notice a second copy of themselves. So a module does not see the
 * globals of an earlier evaluation. Those that it does not set again return, because another version may need them.
 */
function withoutEarlierGlobals<Result>(evaluate: () => Result): Result {
  const earlier = Array.from(addedGlobals, (name) => [name, Reflect.get(globalThis, name)] as const);
  for (const name of addedGlobals) Reflect.deleteProperty(globalThis, name);
  const before = new Set(Reflect.ownKeys(globalThis));
  try {
    return evaluate();
  } finally {
    for (const name of Reflect.ownKeys(globalThis)) if (!before.has(name) && !isOfNode(name)) addedGlobals.add(name);
    for (const [name, value] of earlier) if (!(name in globalThis)) Reflect.set(globalThis, name, value);
  }
}
