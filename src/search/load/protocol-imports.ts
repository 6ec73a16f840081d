/** Finds the file of an import, as Node and TypeScript do. */
import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { shippedPath } from '../../base/installation/shipped-files.ts';
import { isInPackage, tsconfigOf, tsconfigReader } from './protocol-compiler.ts';

const require = createRequire(import.meta.url);

/** Node's own streams use real promises, so a simulation takes them from their port on npm. */
const ports = new Map([
  ['stream', 'readable-stream/lib/stream.js'],
  ['stream/promises', 'readable-stream/lib/stream/promises.js'],
]);

/** The file of a package that tutti brings along, or undefined if this import needs none. */
export function shippedImportOf(specifier: string, isSimulated: boolean): string | undefined {
  const port = isSimulated ? ports.get(specifier.replace(/^node:/, '')) : undefined;
  const name = specifier.startsWith('@swc/helpers/') ? specifier : port;
  return name && findImport(name, shippedPath('package.json'), false);
}

/** @throws Error with the code `MODULE_NOT_FOUND`. */
export function findImport(specifier: string, importer: string, isEsModule: boolean): string {
  if (specifier === 'tutti') throw new Error("a protocol imports 'tutti/contract' and 'tutti/bytes', not 'tutti'");
  const finders = isEsModule ? [asImport, asRequire] : [asRequire, asImport];
  for (const candidate of candidatesOf(specifier, importer)) {
    for (const find of finders) {
      const path = find(candidate, importer);
      if (path !== undefined) return realpathSync(path);
    }
  }
  throw Object.assign(new Error(`Cannot find module '${specifier}'`), { code: 'MODULE_NOT_FOUND' });
}

/** TypeScript imports `a.ts` as `a.js`, and has aliases. */
function* candidatesOf(specifier: string, importer: string): Generator<string> {
  const isRelative = /^\.\.?(?:\/|$)/.test(specifier);
  const tsconfig = isRelative || isInPackage(importer) ? null : tsconfigOf(importer);
  const aliases = (tsconfig && tsconfigReader().createPathsMatcher(tsconfig)?.(specifier)) ?? [];
  for (const name of [...aliases, isRelative ? resolve(dirname(importer), specifier) : specifier]) {
    yield name;
    if (/\.[cm]?js$/.test(name)) yield name.replace(/js$/, 'ts');
  }
}

function asImport(specifier: string, importer: string): string | undefined {
  const { resolveModulePath } = require('exsolve') as typeof import('exsolve');
  return resolveModulePath(specifier, {
    from: pathToFileURL(importer),
    conditions: ['node', 'import'],
    extensions: ['.ts', '.mts', '.js', '.mjs'],
    suffixes: ['', '/index'],
    cache: false,
    try: true,
  });
}

function asRequire(specifier: string, importer: string): string | undefined {
  try {
    return createRequire(importer).resolve(specifier);
  } catch {
    return undefined;
  }
}
