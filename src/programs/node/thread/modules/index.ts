/**
 * Node's own loaders for CommonJS and ES modules. The program gets a second instance of them: the first has loaded
 * tutti from the real disk. This one sees the simulated disk, reads synchronously, and finds TypeScript already
 * compiled. It also finds the modules that tutti provides without an installation, such as `tutti/user`.
 */
import { realPlatform, resetBuiltin, switchPlatform } from '../builtins.ts';
import { BuiltinModule, binding, internal, type NodeInternal, processSpec, replace, whenLoaded } from '../system.ts';
import { compileCommonJs, installCodeCache, moduleWrapBinding } from './code-cache.ts';
import { readNodeOptions } from './node-options.ts';
import { memoize, readPackageText } from './package-cache.ts';
import { fsBinding, isInAddonPackage, modulesBinding, pathOf, realModulePathOf } from './packages.ts';
import { providedModules } from './provided.ts';
import { compile, importsLikeTypeScript, isTypeScript, resolveTypeScript, withExtension } from './typescript.ts';

const fs = internal('fs');
const { pathToFileURL } = internal('internal/url');
const { getOptionValue } = internal('internal/options');

/** The replaced exports that the loaders see, by module or binding name. */
type Overrides = Readonly<Record<string, object>>;

function withOverrides(load: (name: string) => NodeInternal, overrides: Overrides): (name: string) => NodeInternal {
  return (name) => (name in overrides ? { __proto__: load(name), ...overrides[name] } : load(name));
}

function readSource(location: string | URL, encoding?: string): string | Buffer {
  const path = pathOf(String(location));
  if (path.endsWith('.wasm')) return fs.readFileSync(path);
  const text = providedModules.get(path)?.source ?? (isTypeScript(path) ? compile(path).code : readPackageText(path));
  return encoding === undefined ? Buffer.from(text) : text;
}

function compileFunctionForCJSLoader(source: string, file: string, ...options: unknown[]): unknown {
  const { exports } = providedModules.get(file) ?? {};
  if (exports === undefined) return compileCommonJs(source, file, ...options);
  return { function: (_exports: object, _require: object, module: object) => Object.assign(module, { exports }) };
}

function resetLoaders(options: Readonly<Record<string, unknown>>): void {
  const require = withOverrides(internal, {
    fs: { readFileSync: readSource, realpathSync: realModulePathOf },
    // The loader adds a property to this class, which only works once.
    'internal/bootstrap/realm': { BuiltinModule: class extends BuiltinModule {} },
    'internal/options': { getOptionValue: (name: string) => options[name] ?? getOptionValue(name) },
  });
  const bindings = withOverrides(binding, {
    fs: fsBinding,
    modules: modulesBinding,
    contextify: { compileFunctionForCJSLoader },
    module_wrap: moduleWrapBinding,
  });
  for (const id of BuiltinModule.map.keys()) {
    if (id === 'module' || id.startsWith('internal/modules/')) resetBuiltin(id, { require, binding: bindings });
  }
}

function usesTypeScriptResolution(specifier: string, importer: string | undefined): importer is string {
  return importer?.[0] === '/' && importsLikeTypeScript(importer) && !BuiltinModule.isBuiltin(specifier);
}

/**
 * Caches a module resolution across processes, so it must depend on installed packages alone. Absolute specifiers are
 * not cached: a package uses them to load files of the program.
 */
function memoizeImport<Found>(verb: string, specifier: string, importer: string | undefined, find: () => Found): Found {
  return importer && !/^(?:\/|file:)/.test(specifier) ? memoize(importer, `${verb} ${specifier}`, find) : find();
}

/** `_resolveFilename`, `memoizeImport`, `memoize` and `find`. */
const resolverFrames = 4;

function extendRequire({ Module }: NodeInternal): void {
  const resolve = Module._resolveFilename;
  Module._resolveFilename = (specifier: string, parent?: NodeJS.Module, isMain?: boolean, options?: NodeInternal) => {
    const importer = options?.paths === undefined ? parent?.filename : undefined;
    const source = usesTypeScriptResolution(specifier, importer) ? resolveTypeScript(specifier, importer) : undefined;
    const find = () => resolve.call(Module, source ?? specifier, parent, isMain, options);
    // Stack traces hide tutti's frames, but the limit counts them. They would displace the line of the program.
    const { stackTraceLimit } = Error;
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit + resolverFrames);
    try {
      return providedModules.get(specifier)?.path ?? memoizeImport('require', specifier, importer, find);
    } finally {
      Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
    }
  };
}

/** A loader such as ts-node would compile tutti's output again. So it only makes `require` try its extension. */
function keepTypeScriptLoader({ Module: { _extensions } }: NodeInternal): void {
  const load = _extensions['.js'];
  for (const extension of ['.ts', '.tsx', '.cts'])
    Object.defineProperty(_extensions, extension, {
      configurable: true,
      set: () => Object.defineProperty(_extensions, extension, { enumerable: true, get: () => load }),
    });
}

/** A package chooses the binary of its addon while it loads. Only a binary for the real platform can run. */
function showRealPlatformToAddons({ Module }: NodeInternal): void {
  const { _compile } = Module.prototype;
  function compileOnRealPlatform(this: NodeJS.Module, ...args: unknown[]): unknown {
    const platform = switchPlatform(realPlatform);
    try {
      return _compile.apply(this, args);
    } finally {
      switchPlatform(platform);
    }
  }
  // A wrapper around all modules would add a frame to each stack trace, which then differs from that on Linux.
  Object.defineProperty(Module.prototype, '_compile', {
    get(this: NodeJS.Module) {
      return this.filename && isInAddonPackage(this.filename) ? compileOnRealPlatform : _compile;
    },
    set(value) {
      replace(this, { _compile: value });
    },
  });
}

function extendImport(resolver: NodeInternal): void {
  const { defaultResolve } = resolver;
  const resolveFile = (path: string, context: object) => {
    const resolved = defaultResolve(pathToFileURL(path).href, context);
    return path.endsWith('.json') ? { ...resolved, importAttributes: { type: 'json' } } : resolved;
  };
  resolver.defaultResolve = (specifier: string, context: { parentURL?: string }) => {
    const path = providedModules.get(specifier)?.path;
    if (path !== undefined) return { url: `file://${path}`, format: 'commonjs' };
    const importer = context.parentURL && pathOf(String(context.parentURL));
    if (!usesTypeScriptResolution(specifier, importer)) {
      return memoizeImport('import', specifier, importer, () => defaultResolve(specifier, context));
    }
    try {
      const source = resolveTypeScript(specifier, importer);
      return source === undefined ? defaultResolve(specifier, context) : resolveFile(source, context);
    } catch (error) {
      // Node has found the package, but the path within it lacks an extension.
      const { url } = error as { url?: string };
      const source = url && withExtension(pathOf(url));
      if (!source) throw error;
      return resolveFile(source, context);
    }
  };
}

function extendFormats(formats: NodeInternal): void {
  for (const name of ['defaultGetFormat', 'defaultGetFormatWithoutErrors']) {
    const formatOf = formats[name];
    formats[name] = (url: URL, context: object) =>
      url.protocol === 'file:' && isTypeScript(url.pathname)
        ? compile(pathOf(url.href)).format
        : formatOf(url, context);
  }
}

/** Returns the function that runs the program, as `node FILE` does. */
export function installModules(): () => void {
  const options = readNodeOptions();
  installCodeCache();
  resetLoaders({
    '--import': options.import,
    '--conditions': options.conditions,
    '--strip-types': false,
  });
  whenLoaded('internal/modules/cjs/loader', extendRequire);
  whenLoaded('internal/modules/cjs/loader', keepTypeScriptLoader);
  if (realPlatform !== 'linux') whenLoaded('internal/modules/cjs/loader', showRealPlatformToAddons);
  whenLoaded('internal/modules/esm/resolve', extendImport);
  whenLoaded('internal/modules/esm/get_format', extendFormats);
  const { Module, initializeCJS } = internal('internal/modules/cjs/loader');
  initializeCJS();
  Module.builtinModules = Object.freeze(Module.builtinModules.filter((id: string) => !id.startsWith('internal/')));
  internal('internal/modules/esm/utils').initializeESM();
  return () => {
    if (options.require.length > 0) Module._preloadModules(options.require);
    Module.runMain(processSpec.file);
  };
}
