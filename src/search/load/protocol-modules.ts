/**
 * Compiles a user's protocol and its imports ahead of time, to run in a browser. The browser gets the same code as the
 * simulator in Node. Imports with computed names are not supported.
 */
import { isBuiltin } from 'node:module';
import { resolve } from 'node:path';
import { readText } from '../../base/files/read.ts';
import { itemAt } from '../../base/lists.ts';
import type { NamedFunction } from '../../simulator/runtime/generated-code.ts';
import { providedModuleOf } from '../../simulator/runtime/modules.ts';
import { namedFunctionsIn } from './compiled-syntax.ts';
import { compileModule } from './protocol-compiler.ts';
import { isPackageOf, moduleNameOf } from './protocol-files.ts';
import { findImport, shippedImportOf } from './protocol-imports.ts';

export interface ProtocolModule {
  /** Its path from the folder of the protocol's main file, or from the innermost `node_modules`. */
  readonly name: string;
  readonly isPackage: boolean;
  readonly code: string;
  readonly mappings: string | undefined;
  readonly functions: readonly NamedFunction[];
  /** Each import that has a file, with the index of its module. */
  readonly imports: readonly (readonly [string, number])[];
}

/** Returns the compiled modules, main file first. */
export function compileProtocol(protocolFile: string): readonly ProtocolModule[] {
  const files = [resolve(protocolFile)];
  const modules: ProtocolModule[] = [];
  // The loop appends each newly imported file to `files`, and so visits it too.
  for (const file of files) {
    const { code, mappings, isEsModule } = compileModule(file, readText(file), 'simulation');
    const imports: [string, number][] = [];
    for (const [, specifier = ''] of code.matchAll(/\brequire\(["']([^"']+)["']\)/g)) {
      const imported = fileOfImport(specifier, file, isEsModule);
      if (imported === undefined) continue;
      if (!files.includes(imported)) files.push(imported);
      imports.push([specifier, files.indexOf(imported)]);
    }
    const main = itemAt(files, 0);
    const names = { name: moduleNameOf(file, main), isPackage: isPackageOf(file, main) };
    modules.push({ ...names, code, mappings, functions: namedFunctionsIn(code), imports });
  }
  return modules;
}

/** Undefined for a module that the page provides. A package may also name a missing one, in a comment or a `try`. */
function fileOfImport(specifier: string, importer: string, isEsModule: boolean): string | undefined {
  if (providedModuleOf(specifier) !== undefined) return undefined;
  const shipped = shippedImportOf(specifier, true);
  if (shipped !== undefined || isBuiltin(specifier)) return shipped;
  try {
    const file = findImport(specifier, importer, isEsModule);
    return /\.(?:[cm]?[jt]s|json)$/.test(file) ? file : undefined;
  } catch {
    return undefined;
  }
}
