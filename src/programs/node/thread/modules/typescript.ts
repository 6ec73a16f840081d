/** TypeScript as `tsx` runs it: imports may leave out the extension, say `.js` for `.ts`, and use tsconfig `paths`. */
import type { CompiledSource } from '../../modules/calls.ts';
import { internal, type NodeInternal, processSpec, simulator } from '../system.ts';
import { isFile, packageTypeOf } from './packages.ts';

const { dirname, join } = internal<typeof import('node:path')>('path');
const { readFileSync } = internal<typeof import('node:fs')>('fs');

const extensions = ['.ts', '.tsx', '.js', '.jsx', '.json'];
const compiled = new Map<string, CompiledSource>();

export const isTypeScript = (path: string): boolean => /\.(?:[cm]?ts|[tj]sx)$/.test(path);

/** If the main file is TypeScript, JavaScript outside `node_modules` also imports as under `tsx`. */
export function importsLikeTypeScript(importer: string): boolean {
  return isTypeScript(importer) || (isTypeScript(processSpec.file) && !importer.includes('/node_modules/'));
}

export function compile(file: string): CompiledSource {
  const result =
    compiled.get(file) ?? simulator.modules.compile(file, readFileSync(file, 'utf8'), declaredFormat(file));
  if ('message' in result) {
    const stack = `SyntaxError: ${result.message}\n    at ${file}:${result.line}:${result.column}`;
    throw Object.assign(new SyntaxError(result.message), { stack });
  }
  compiled.set(file, result);
  return result;
}

function declaredFormat(file: string): CompiledSource['format'] | undefined {
  if (file.endsWith('.cts')) return 'commonjs';
  return file.endsWith('.mts') || packageTypeOf(file) === 'module' ? 'module' : undefined;
}

/** Resolves a path or an alias to a file. Undefined for packages, and if no file matches. */
export function resolveTypeScript(specifier: string, importer: string): string | undefined {
  if (specifier.startsWith('/')) return withExtension(specifier);
  if (/^\.\.?$/.test(specifier)) return withExtension(join(dirname(importer), specifier, '/'));
  if (/^\.\.?\//.test(specifier)) return withExtension(join(dirname(importer), specifier));
  return simulator.modules.aliases(specifier, importer).map(withExtension).find(Boolean);
}

export function withExtension(path: string): string | undefined {
  return [
    path.replace(/\.([cm]?)js(x?)$/, '.$1ts$2'),
    path.replace(/\.js$/, '.tsx'),
    path,
    ...extensions.map((extension) => path + extension),
    ...extensions.map((extension) => join(path, `index${extension}`)),
  ].find(isFile);
}

/**
 * Adapts the arguments of a `ModuleWrap`. Node imports all of a CommonJS module as its default export, but the author
 * of a file that tutti compiled to CommonJS means its `export default`. A `.cts` file keeps Node's rule.
 */
export function withTypeScriptDefaultExport(args: NodeInternal[]): NodeInternal[] {
  const [url, , , evaluate, module] = args;
  if (typeof evaluate !== 'function' || !/\.(?:ts|[tj]sx)$/.test(url)) return args;
  return args.with(3, function evaluateCompiled(this: NodeInternal) {
    evaluate.call(this);
    if (module.exports?.__esModule && 'default' in module.exports) this.setExport('default', module.exports.default);
  });
}
