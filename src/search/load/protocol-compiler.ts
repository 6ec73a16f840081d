/**
 * Compiles a module of a protocol, or of one of its packages, to CommonJS. For a simulation, each `async` function
 * becomes a generator, because only the engine can resume a native one.
 */
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import type { Options } from '@swc/wasm';
import type { TsConfigResult } from 'get-tsconfig';
import { withForwardSlashes } from '../../base/files/folders.ts';
import { compileErrorOf, loadCompiler, transformsOf } from '../../programs/index.ts';
import { errorAt, InputError } from '../../scenario/errors.ts';
import { displayPath } from '../../simulator/sandbox/stack-trace.ts';
import { withCorrectedLowering } from './compiled-syntax.ts';

/** A real cluster keeps its `async` functions, and Node's own modules. */
export type CompileTarget = 'simulation' | 'real';

export interface CommonJsCode {
  readonly code: string;
  /** The field of that name in its source map. Undefined if the code is the source. */
  readonly mappings: string | undefined;
  /** Its imports then follow the rules of ES modules. */
  readonly isEsModule: boolean;
}

const require = createRequire(import.meta.url);

export const tsconfigReader = () => require('get-tsconfig') as typeof import('get-tsconfig');

export function isInPackage(path: string): boolean {
  return withForwardSlashes(path).includes('/node_modules/');
}

/** Packages are published without theirs. */
export function tsconfigOf(path: string): TsConfigResult | null {
  return isInPackage(path) ? null : tsconfigReader().getTsconfig(dirname(path));
}

const isTypeScript = (path: string) => /\.[cm]?ts$/.test(path);

/** JavaScript without these words runs as it is. */
const newSyntax = /\b(?:async|export|import|using)\b/;

const alwaysEsModule = /\.(?:m[jt]s|ts)$/;

const lowerings = {
  real: ['transform-explicit-resource-management'],
  simulation: [
    'transform-async-generator-functions',
    'transform-async-to-generator',
    'transform-explicit-resource-management',
  ],
};

/** @throws InputError for a syntax error. */
export function compileModule(path: string, source: string, target: CompileTarget): CommonJsCode {
  if (path.endsWith('.json'))
    return {
      code: `module.exports = JSON.parse(${JSON.stringify(source.trim())});`,
      mappings: undefined,
      isEsModule: false,
    };
  const withoutShebang = source.replace(/^#!/, '//');
  if (isInPackage(path) && !isTypeScript(path) && !newSyntax.test(source))
    return { code: withoutShebang, mappings: undefined, isEsModule: false };
  const options = swcOptionsOf(path, target);
  try {
    const { code, map = '{}' } = loadCompiler().transformSync(withoutShebang, options);
    const isEsModule = /(?:^[ \t]*|[;}])(?:import\b\s*[\w{*'"]|export\b)/m.test(source) || alwaysEsModule.test(path);
    return {
      code: withCorrectedLowering(isEsModule ? inOwnBlock(code) : code),
      mappings: JSON.parse(map).mappings,
      isEsModule,
    };
  } catch (report) {
    const { message, line, column } = compileErrorOf(report);
    const location = { file: displayPath(path), line, column };
    throw new InputError([errorAt(location, `syntax error: ${message}`, 'correct the syntax')]);
  }
}

/** An ES module may declare `module` or `__dirname`, which are parameters of the function around its code. */
function inOwnBlock(code: string): string {
  return `"use strict";{${code.replace(/^"use strict";/, '')}\n}`;
}

/** The names that the code requires. A comment or a string may add wrong ones, and computed names are missing. */
export function importsOf({ code }: CommonJsCode): readonly string[] {
  return Array.from(code.matchAll(/\brequire\(["']([^"']+)["']\)/g), ([, specifier = '']) => specifier);
}

function swcOptionsOf(path: string, target: CompileTarget): Options {
  const compilerOptions = isTypeScript(path) ? tsconfigOf(path)?.config.compilerOptions : undefined;
  return {
    filename: path,
    swcrc: false,
    sourceMaps: true,
    inputSourceMap: false,
    inlineSourcesContent: false,
    isModule: alwaysEsModule.test(path) || 'unknown',
    module: { type: 'commonjs' },
    // With this target, swc changes nothing but the listed features.
    env: { targets: { chrome: '140' }, include: lowerings[target] },
    jsc: {
      parser: {
        syntax: isTypeScript(path) ? 'typescript' : 'ecmascript',
        decorators: true,
        explicitResourceManagement: true,
        allowReturnOutsideFunction: true,
      },
      externalHelpers: true,
      keepClassNames: true,
      transform: transformsOf(compilerOptions ?? {}),
    },
  } as Options;
}
