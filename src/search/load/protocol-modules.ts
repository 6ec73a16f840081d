/**
 * Compiles a user's protocol and its imports ahead of time, to run in a browser. The browser gets the same code as the
 * simulator in Node. Imports with computed names are not supported.
 */
import { realpathSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { readText } from '../../base/files/read.ts';
import { itemAt } from '../../base/lists.ts';
import { InputError } from '../../scenario/errors.ts';
import type { NamedFunction } from '../../simulator/runtime/generated-code.ts';
import { providedModuleOf } from '../../simulator/runtime/modules.ts';
import { displayPath } from '../../simulator/sandbox/stack-trace.ts';
import { namedFunctionsIn } from './compiled-syntax.ts';
import { compileModule, importsOf } from './protocol-compiler.ts';
import { isPackageOf, moduleNameOf } from './protocol-files.ts';
import { findImport, shippedImportOf } from './protocol-imports.ts';

export interface ProtocolModule {
  /** Its path from the folder of the protocol's main file, or from the innermost `node_modules`. */
  readonly name: string;
  readonly isPackage: boolean;
  readonly code: string;
  readonly mappings: string | undefined;
  readonly functions: readonly NamedFunction[];
  /** Each import, with the index of its module. `node` stands for a module of Node. */
  readonly imports: readonly (readonly [string, number | 'node'])[];
}

const portedModules = [
  'assert',
  'assert/strict',
  'buffer',
  'crypto',
  'diagnostics_channel',
  'events',
  'os',
  'path',
  'perf_hooks',
  'string_decoder',
  'timers',
  'timers/promises',
  'tty',
  'url',
  'util',
] as const;

/** A module of Node that the page has. */
export type PortedModule = (typeof portedModules)[number];

/** Returns the compiled modules, main file first. @throws InputError if the user's own code needs Node. */
export function compileProtocol(protocolFile: string): readonly ProtocolModule[] {
  const files = [realpathSync(protocolFile)];
  const modules: ProtocolModule[] = [];
  // The loop appends each newly imported file to `files`, and so visits it too.
  for (const file of files) {
    const compiled = compileModule(file, readText(file), 'simulation');
    const { code, mappings, isEsModule } = compiled;
    const main = itemAt(files, 0);
    const names = { name: moduleNameOf(file, main), isPackage: isPackageOf(file, main) };
    const imports: [string, number | 'node'][] = [];
    for (const specifier of importsOf(compiled)) {
      if (providedModuleOf(specifier) !== undefined) continue;
      const imported = shippedImportOf(specifier, true) ?? fileOfImport(specifier, file, isEsModule);
      if (imported !== undefined) {
        if (!files.includes(imported)) files.push(imported);
        imports.push([specifier, files.indexOf(imported)]);
      } else if (isBuiltin(specifier)) {
        if (!names.isPackage) requirePort(specifier, file);
        imports.push([specifier, 'node']);
      }
    }
    modules.push({ ...names, code, mappings, functions: namedFunctionsIn(code), imports });
  }
  return modules;
}

/** Packages are exempt, because a package may import a module that it never uses. */
function requirePort(specifier: string, importer: string): void {
  if (portedModules.some((name) => name === specifier.replace(/^node:/, ''))) return;
  const remedy = 'remove the import to run the protocol in a browser';
  throw InputError.of(displayPath(importer), `imports ${specifier}, which a browser lacks`, remedy);
}

/** Undefined for a module of Node. A package may also name a missing module, in a comment or in a `try` block. */
function fileOfImport(specifier: string, importer: string, isEsModule: boolean): string | undefined {
  if (isBuiltin(specifier)) return undefined;
  try {
    const file = findImport(specifier, importer, isEsModule);
    return /\.(?:[cm]?[jt]s|json)$/.test(file) ? file : undefined;
  } catch {
    return undefined;
  }
}
