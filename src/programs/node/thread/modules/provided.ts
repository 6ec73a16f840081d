/** Modules that tutti provides, even if the project has not installed them. The loaders see them as CommonJS files. */
import * as user from '../../../../clients/user/index.ts';
import { ThreadStream } from './thread-stream.ts';

interface ProvidedModule {
  readonly path: string;
  /** Never runs. Node reads the names of the exports from it. */
  readonly source: string;
  readonly exports: object;
}

/** By specifier, and by path. */
export const providedModules = new Map<string, ProvidedModule>();

// `thread-stream` replaces the npm package that loggers use, so that they write without a worker thread.
for (const [specifier, exports] of Object.entries({ 'tutti/user': { ...user }, 'thread-stream': ThreadStream })) {
  const path = `/usr/lib/node_modules/${specifier}.cjs`;
  const module = { path, source: `module.exports = { ${Object.keys(exports)} };`, exports };
  providedModules.set(specifier, module).set(path, module);
}
