/**
 * Rejects a project that uses Yarn's Plug'n'Play. Its packages stay in archives, where simulated programs cannot load
 * them. Without `node_modules`, `npx tutti` would also download another package of that name.
 */
import { join, resolve } from 'node:path';
import { ancestorsOf } from '../../base/files/folders.ts';
import { packageManagerIn } from '../../base/files/package-manager.ts';
import { exists, readText } from '../../base/files/read.ts';
import { InputError } from '../../scenario/errors.ts';
import { readSource, SourceDocument } from '../../scenario/source.ts';

/** @throws InputError if the project of `folder` uses Plug'n'Play, or will use it for its first installation. */
export function requireNodeModules(folder: string): void {
  const { defaultsToPlugAndPlay, root = resolve(folder) } = packageManagerIn(folder);
  if (!defaultsToPlugAndPlay || exists(join(root, 'node_modules/.yarn-state.yml'))) return;
  const linker = ancestorsOf(root)
    .map((each) => join(each, '.yarnrc.yml'))
    .filter(exists)
    .map((file) => readSource(readText(file), file))
    .filter((source) => source instanceof SourceDocument)
    .map(({ document }) => document.get('nodeLinker'))
    .find(Boolean);
  if (linker !== undefined && linker !== 'pnp') return;
  const problem = "tutti needs `nodeLinker: node-modules`, and this project uses Yarn's Plug'n'Play";
  throw InputError.of('.yarnrc.yml', problem, 'yarn config set nodeLinker node-modules && yarn install');
}
