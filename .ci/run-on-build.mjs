// `run-on-build.mjs FILE [ARGUMENT]…` compiles a TypeScript program outside of `src` into `.bench`, and runs it.
// Its imports from `src` lead to the build.
import { basename, dirname, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'rolldown';
import { builtFileOf } from './built-files.mjs';

const [input] = process.argv.splice(2, 1);
const dir = resolve('.bench', dirname(input));

function resolveId(name, importer) {
  if (importer === undefined) return null;
  if (!name.startsWith('.')) return { id: name, external: true };
  const built = builtFileOf(resolve(dirname(importer), name));
  return built === undefined ? null : { id: pathToFileURL(built).href, external: true };
}

const plugins = [{ name: 'built', resolveId }];
await build({ input: resolve(input), platform: 'node', plugins, output: { dir, cleanDir: true } });
await import(pathToFileURL(resolve(dir, `${basename(input, '.ts')}.js`)));
