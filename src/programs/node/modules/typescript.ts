/** Compiles TypeScript with swc, file by file and without type checks. The WebAssembly build runs everywhere. */
import { createRequire, SourceMap } from 'node:module';
import { compileFunction } from 'node:vm';
import type { Options, TransformConfig } from '@swc/wasm';
import type { TsConfigJson } from 'get-tsconfig';
import { defined } from '../../../base/assert.ts';
import type { CompiledSource, CompileError, ModuleFormat } from './calls.ts';

export interface CompileInput {
  readonly file: string;
  readonly source: string;
  readonly format: ModuleFormat | undefined;
  readonly options: TsConfigJson.CompilerOptions;
}

export interface Compilation extends CompiledSource {
  readonly map: SourceMap;
}

const require = createRequire(import.meta.url);

/** Loaded on demand: it takes 0.2 s. */
export function loadCompiler(): typeof import('@swc/wasm') {
  return require('@swc/wasm');
}

/** @throws the compiler's report, for `compileErrorOf`. */
export function compileTypeScript(input: CompileInput): Compilation {
  const { format = 'commonjs' } = input;
  const { code, map } = loadCompiler().transformSync(input.source, swcOptions(input));
  if (input.format === undefined && !isCommonJs(code)) return compileTypeScript({ ...input, format: 'module' });
  return {
    code: input.options.emitDecoratorMetadata ? hoistClasses(code) : code,
    format,
    map: new SourceMap(JSON.parse(defined(map, 'the source map'))),
  };
}

/** Decorator metadata names classes across circular imports. With `var` such a class is undefined, as with tsc. */
function hoistClasses(code: string): string {
  return code.replace(/^let(?= (\w+) = class \1\b)/gm, 'var');
}

function isCommonJs(code: string): boolean {
  try {
    compileFunction(code, ['exports', 'require', 'module', '__filename', '__dirname']);
    return true;
  } catch {
    return false;
  }
}

const usesDefaultExport = /\bimport\s+[\w$]+\s*(?:,|from\b)|\bdefault\b/;
const beforeEs2022 = /^es(?:\d|201\d|202[01])$/i;

/** Follows a `tsconfig.json` in what it says about decorators, fields, imports and JSX. */
export function transformsOf(options: TsConfigJson.CompilerOptions): TransformConfig {
  const {
    experimentalDecorators = false,
    target = 'esnext',
    useDefineForClassFields = !beforeEs2022.test(target),
  } = options;
  return {
    legacyDecorator: experimentalDecorators,
    decoratorVersion: experimentalDecorators ? '2021-12' : '2022-03',
    decoratorMetadata: options.emitDecoratorMetadata ?? false,
    useDefineForClassFields,
    verbatimModuleSyntax: options.verbatimModuleSyntax ?? false,
    react: options.jsx?.startsWith('react-jsx')
      ? { runtime: 'automatic', importSource: options.jsxImportSource ?? 'react' }
      : { pragma: options.jsxFactory ?? 'React.createElement' },
  } as TransformConfig;
}

function swcOptions({ file, source, format, options }: CompileInput): Options {
  // Without `esModuleInterop`, tsc lets a program call the result of `import * as`. NestJS's templates rely on that.
  const noInterop = options.module === 'commonjs' && !options.esModuleInterop && !usesDefaultExport.test(source);
  const commonJs = { type: 'commonjs', ignoreDynamic: true, exportInteropAnnotation: true, noInterop };
  return {
    filename: file,
    swcrc: false,
    sourceMaps: true,
    inlineSourcesContent: false,
    module: format === 'module' ? { type: 'nodenext' } : commonJs,
    jsc: {
      target: 'es2022',
      parser: { syntax: 'typescript', tsx: file.endsWith('x'), decorators: true },
      keepClassNames: true,
      experimental: { keepImportAttributes: true },
      transform: transformsOf(options),
    },
  } as Options;
}

/** swc throws a text: a headline, then numbered lines of the source with a mark below the error. */
export function compileErrorOf(thrown: unknown): CompileError {
  const text = thrown instanceof Error ? thrown.message : String(thrown);
  const [, line = 1, indent = ''] = /^ *(\d+) \|.*\n *: ( *)\^/m.exec(text) ?? [];
  return { message: /^\s*x (.*)/m.exec(text)?.[1] ?? text, line: Number(line), column: indent.length + 1 };
}
