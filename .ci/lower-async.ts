/**
 * Compiles the async functions of built-in protocols into generators. A native `await` would queue its job in the
 * engine, outside the simulation; swc's helper uses the global `Promise`, which the simulator replaces.
 */
import { createRequire } from 'node:module';
import { join, sep } from 'node:path';

const protocolsFolder = join(import.meta.dirname, '../src/protocols') + sep;

export function isBuiltInProtocol(file: string): boolean {
  return join(file).startsWith(protocolsFolder) && file.endsWith('.ts');
}

/** Returns JavaScript with its source map, or undefined if the file needs no lowering. */
export function lowerAsync(source: string, file: string, { keepsComments = true } = {}) {
  if (!isBuiltInProtocol(file) || !/\basync\b/.test(source)) return undefined;
  // Loaded on demand: it takes 0.2 s.
  const swc = createRequire(import.meta.url)('@swc/wasm') as typeof import('@swc/wasm');
  const { code, map = '' } = swc.transformSync(source, {
    filename: file,
    swcrc: false,
    sourceMaps: true,
    env: { targets: { node: '26' }, include: ['transform-async-to-generator'] },
    jsc: {
      parser: { syntax: 'typescript' },
      transform: { useDefineForClassFields: true },
      minify: { compress: false, mangle: false, format: { comments: keepsComments && 'all' } },
    },
  });
  return { code, map };
}

/** For rolldown and for Vite. It must see the source before they strip its types. */
export const lowersProtocols = {
  name: 'lowers-protocols',
  enforce: 'pre' as const,
  transform: (source: string, file: string) => lowerAsync(source, file),
};
