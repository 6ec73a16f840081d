/**
 * The parts of module resolution that Node implements in C++, where they would read the real disk. These read the
 * simulated one, with a shortcut for project files that are unchanged since the run began. They follow
 * `src/node_file.cc` and `src/node_modules.cc`.
 */
import { isFailure } from '../../../machine/failure.ts';
import { findIfUnchanged } from '../files/source.ts';
import { internal, simulator } from '../system.ts';
import { memoize } from './package-cache.ts';

const { basename, dirname, join, resolve } = internal<typeof import('node:path')>('path');
const { readFileSync, realpathSync } = internal<typeof import('node:fs')>('fs');
const { fileURLToPath } = internal('internal/url');

/** Name, main, type, imports, exports and path. */
type PackageConfig = readonly (string | undefined)[];

const configs = new Map<string, PackageConfig | undefined>();

export const pathOf = (location: string): string => (location.startsWith('file:') ? fileURLToPath(location) : location);

/** 0 for a file, 1 for a directory, negative if there is neither. */
function moduleStat(path: string): number {
  const found = findIfUnchanged(path, true) ?? simulator.files.stat({ path, follows: true });
  return isFailure(found) ? -2 : Number(found.kind === 'directory');
}

/** Node's own function makes a system call for each part of the path. */
export function realModulePathOf(path: string): string {
  const found = findIfUnchanged(path, true);
  return found === undefined || isFailure(found) ? realpathSync(path) : found.path;
}

export const isFile = (path: string): boolean => moduleStat(path) === 0;

function readManifest(path: string): string | undefined {
  return memoize(path, 'manifest', () =>
    isFile(path) ? readFileSync(path, 'utf8').replace(/^\uFEFF/, '') : undefined,
  );
}

function readPackageJSON(path: string): PackageConfig | undefined {
  if (!configs.has(path)) {
    const text = readManifest(path);
    configs.set(path, text === undefined ? undefined : parsePackage(path, text));
  }
  return configs.get(path);
}

function parsePackage(path: string, text: string): PackageConfig {
  const asString = (value: unknown) => (typeof value === 'string' ? value : undefined);
  const asJson = (value: unknown) => (value && typeof value === 'object' ? JSON.stringify(value) : asString(value));
  try {
    const { name, main, type, imports, exports } = JSON.parse(text);
    const knownType = type === 'module' || type === 'commonjs' ? type : 'none';
    return [asString(name), asString(main), knownType, asJson(imports), asJson(exports), path];
  } catch {
    throw Object.assign(new Error(`Invalid package config ${path}.`), { code: 'ERR_INVALID_PACKAGE_CONFIG' });
  }
}

function nearestPackage(location: string): PackageConfig | undefined {
  const path = pathOf(location);
  for (let directory = path.endsWith('/') ? path : dirname(path); ; directory = dirname(directory)) {
    if (basename(directory) === 'node_modules') return undefined;
    const config = readPackageJSON(join(directory, 'package.json'));
    if (config !== undefined || directory === dirname(directory)) return config;
  }
}

export const packageNameOf = (path: string): string | undefined => nearestPackage(path)?.[0];

/** A `package.json` names one of these if the package builds or loads a native addon. */
const addonTools = /node-gyp|node-pre-gyp|node-addon-api|"napi"|"gypfile"/;

export function isInAddonPackage(path: string): boolean {
  const manifest = path.includes('/node_modules/') ? nearestPackage(path)?.[5] : undefined;
  return manifest !== undefined && addonTools.test(readManifest(manifest) ?? '');
}

export function packageTypeOf(location: string): string | undefined {
  const type = nearestPackage(location)?.[2];
  return type === 'none' ? undefined : type;
}

const indexFiles = ['/index.js', '/index.json', '/index.node'];
const mainSuffixes = ['', '.js', '.json', '.node', ...indexFiles];

/** The index of the first existing candidate. */
function legacyMainResolve(directory: string, main: string | undefined, base: string | undefined): number {
  const candidates = [
    ...mainSuffixes.map((suffix) => main !== undefined && resolve(directory, `./${main}`) + suffix),
    ...indexFiles.map((name) => join(directory, name)),
  ];
  const index = candidates.findIndex((path) => path !== false && isFile(path));
  if (index >= 0) return index;
  const message = `Cannot find package '${join(directory, main ?? 'index.js')}' imported from ${base && pathOf(base)}`;
  throw Object.assign(new Error(message), { code: 'ERR_MODULE_NOT_FOUND' });
}

export const fsBinding = {
  internalModuleStat: moduleStat,
  legacyMainResolve,
  getFormatOfExtensionlessFile: () => 0,
};

export const modulesBinding = {
  readPackageJSON,
  getNearestParentPackageJSON: nearestPackage,
  getNearestParentPackageJSONType: packageTypeOf,
  getPackageScopeConfig: (url: string) => nearestPackage(url) ?? '/package.json',
  getPackageType: packageTypeOf,
  // It would write to the real disk. 3 is `compileCacheStatus.DISABLED`.
  enableCompileCache: () => [3, 'The simulator caches code itself'],
};
