// `run-on-build.mjs FILE [ARGUMENT]…` compiles a TypeScript program of `test` into `.bench`, and runs it.
// Its imports from `src` lead to `dist`, so it measures the code that users get.
import { basename, dirname, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'rolldown';

const [input] = process.argv.splice(2, 1);
const dir = resolve('.bench', dirname(input));

function resolveId(name, importer) {
  if (importer === undefined) return null;
  if (!name.startsWith('.')) return { id: name, external: true };
  const path = relative('src', resolve(dirname(importer), name));
  if (path.startsWith('..')) return null;
  const built = resolve('dist', path.replace(/\.ts$/, '.js'));
  return { id: pathToFileURL(built).href, external: true };
}

await build({ input, platform: 'node', plugins: [{ name: 'built', resolveId }], output: { dir, cleanDir: true } });
await import(pathToFileURL(resolve(dir, `${basename(input, '.ts')}.js`)));
