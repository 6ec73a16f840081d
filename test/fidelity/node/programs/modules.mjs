import { writeFileSync } from 'node:fs';
import { builtinModules, createRequire } from 'node:module';
import { relative } from 'node:path';
import runChecks from './checks.cjs';

const require = createRequire(import.meta.url);
const imported = [
  'dual',
  'dual/a.mjs',
  'legacy',
  'empty',
  'broken',
  'absent',
  './scoped',
  './scoped/b.js',
  './detected.js',
  './blank.js',
];
const required = ['dual', 'legacy', 'empty', './scoped/a.js', './invalid.cjs', './data', 'internal/util'];
const each = (verb, names, load) => Object.fromEntries(names.map((name) => [`${verb} ${name}`, () => load(name)]));

await runChecks({
  ...each('import', imported, (name) => import(name)),
  ...each('require', required, require),
  'no microtask between modules': () => import('./late.mjs'),
  'missing export': () => import('./lacking.mjs'),
  'import() in CommonJS': () => require('./dynamic.cjs').load(),
  'import() in generated code': async () => (await import('./dynamic.mjs')).load('dual'),
  'position in a stack': () => /dynamic\.cjs:\d+:\d+/.exec(require('./dynamic.cjs').error.stack)[0],
  'top-level await': () => import('./awaits.mjs'),
  'JSON module': () => import('./data.json', { with: { type: 'json' } }),
  'data URL': () => import('data:text/javascript,export default 1'),
  'import.meta': () => relative(import.meta.dirname, new URL(import.meta.resolve('dual')).pathname),
  'written module': () => {
    writeFileSync('written.cjs', 'module.exports = "written";');
    return require('./written.cjs');
  },
  'every built-in module loads': async () => {
    for (const name of builtinModules) await import(name);
    return builtinModules.toSorted().join();
  },
});
