/**
 * Compiles a user's protocol and its imports to CommonJS, to run in a browser. It uses the same compiler as
 * `load-protocol.ts`, so the browser runs the same code as the simulator. Imports with computed names are not
 * supported.
 */
import { isBuiltin } from 'node:module';
import { dirname, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readText } from '../../base/files/read.ts';
import { InputError } from '../../scenario/errors.ts';
import { displayPath } from '../../simulator/sandbox/stack-trace.ts';
import { jitiOptions, loadCompiler, tuttiModules } from './load-protocol.ts';

export interface ProtocolModule {
  /** The module's path, relative to the folder of the protocol's main file. */
  readonly path: string;
  /** The compiled code, with the same line numbers as the source. */
  readonly code: string;
  /** Each imported name, with the index of its module. */
  readonly imports: readonly (readonly [string, number])[];
}

/**
 * Returns the compiled modules, main file first. @throws InputError if the user's code imports a built-in Node module.
 */
export function compileProtocol(protocolFile: string): readonly ProtocolModule[] {
  const files = [resolve(protocolFile)];
  const modules: ProtocolModule[] = [];
  // The loop appends each newly imported file to `files`, and so visits it too.
  for (const file of files) {
    const path = relative(dirname(protocolFile), file).replaceAll(sep, '/');
    const { code, importedFiles } = compileModule(file, path);
    for (const imported of importedFiles.values()) if (!files.includes(imported)) files.push(imported);
    const imports = Array.from(importedFiles, ([name, imported]) => [name, files.indexOf(imported)] as const);
    modules.push({ path, code, imports });
  }
  return modules;
}

function compileModule(file: string, path: string) {
  const source = readText(file);
  const importedFiles = new Map<string, string>();
  if (file.endsWith('.json')) return { code: `module.exports = JSON.parse(${JSON.stringify(source)});`, importedFiles };
  const jiti = loadCompiler().createJiti(file, jitiOptions);
  const code = jiti.transform({
    source,
    filename: `/${path}`,
    ts: /\.[cm]?ts$/.test(file),
    babel: { comments: false },
  });
  for (const [, name = ''] of code.matchAll(/\brequire\(["']([^"']+)["']\)/g)) {
    if (Object.hasOwn(tuttiModules, name)) continue;
    // Packages are exempt, because a package may import a built-in module only to test whether it runs in Node.
    if (isBuiltin(name) && !path.includes('node_modules/'))
      throw InputError.of(
        displayPath(file),
        `imports ${name}, which a browser lacks`,
        'remove the import to run the protocol in a browser',
      );
    const url = isBuiltin(name) ? undefined : jiti.esmResolve(name, { try: true });
    if (url?.startsWith('file:')) importedFiles.set(name, fileURLToPath(url));
  }
  return { code, importedFiles };
}
