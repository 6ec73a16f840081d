/**
 * Compiles a user's protocol and its imports to CommonJS, for a browser. The compiler is that of `load-protocol.ts`, so
 * both run the same code. Left out: imports with computed names.
 */
import { isBuiltin } from 'node:module';
import { dirname, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readText } from '../files/read.ts';
import { InputError } from '../scenario/errors.ts';
import { displayPath } from '../simulator/sandbox/stack-trace.ts';
import { jitiOptions, loadCompiler, tuttiModules } from './load-protocol.ts';

export interface ProtocolModule {
  /** From the folder of the protocol's file. */
  readonly path: string;
  /** It keeps the line numbers of the source. */
  readonly code: string;
  /** Each imported name, with the index of its module. */
  readonly imports: readonly (readonly [string, number])[];
}

/** The protocol's own file comes first. @throws InputError if the user's code imports a module of Node. */
export function compileProtocol(protocolFile: string): readonly ProtocolModule[] {
  const files = [resolve(protocolFile)];
  const modules: ProtocolModule[] = [];
  // The list grows during the loop.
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
    // A package may only test whether it runs in Node.
    if (isBuiltin(name) && !path.includes('node_modules/'))
      throw InputError.of(displayPath(file), `imports ${name}, which a browser lacks`, 'remove the import to play');
    const url = isBuiltin(name) ? undefined : jiti.esmResolve(name, { try: true });
    if (url?.startsWith('file:')) importedFiles.set(name, fileURLToPath(url));
  }
  return { code, importedFiles };
}
