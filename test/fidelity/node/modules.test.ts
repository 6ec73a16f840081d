import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { ModuleService } from '../../../src/programs/node/modules/module-service.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { expectSameOutput } from './compare.ts';

const files = {
  'node_modules/dual/package.json': '{ "exports": { "import": "./a.mjs", "require": "./b.cjs" } }',
  'node_modules/dual/a.mjs': 'export default "imported";',
  'node_modules/dual/b.cjs': 'exports.default = "required";',
  'node_modules/legacy/package.json': '{ "main": "lib" }',
  'node_modules/legacy/lib/index.js': 'module.exports = require("./named");',
  'node_modules/legacy/lib/named.js': 'exports.named = 1;',
  'node_modules/empty/package.json': '{ "main": "gone.js" }',
  'node_modules/broken/package.json': '{',
  'scoped/package.json': '{ "name": "self", "type": "module", "exports": "./a.js", "imports": { "#a": "./a.js" } }',
  'scoped/a.js': 'export const a = typeof require;',
  'scoped/b.js': 'export { a } from "#a"; export { a as b } from "self";',
  'detected.js': 'export const isModule = true;',
  'dynamic.cjs': '#!/usr/bin/env node\nexports.load = () => import("dual");\nexports.error = new Error();',
  'dynamic.mjs': 'export const load = new Function("name", "return import(name)");',
  'early.mjs': 'export const order = []; Promise.resolve().then(() => order.push("microtask"));',
  'late.mjs': 'import { order } from "./early.mjs"; order.push("importer"); export { order };',
  'awaits.mjs': 'export default await new Promise((resolve) => setTimeout(resolve, 1, "awaited"));',
  'lacking.mjs': 'import { nothing } from "node:path";',
  'blank.js': '',
  'invalid.cjs': 'let let;',
  'data.json': '{ "a": 1 }',
};

it('loads modules as Node does, also from the code cache of an earlier process', () => {
  expectSameOutput('modules.mjs', { files, seeds: [1, 2] });
});

it('sees a package change, on the real disk or on the simulated one', () => {
  const path = 'node_modules/patched/index.js';
  const main = `if (process.argv[2]) require('fs').writeFileSync('${path}', process.argv[2]); require('patched');`;
  const folder = temporaryFolder({ 'main.cjs': main, [path]: 'console.log(1)' });
  const print = (...args: string[]) => runAlone(folder, 'main.cjs', { program: { args } }).lines[0];
  expect([print(), print('console.log(2)'), print()]).toEqual(['1', '2', '1']);
  writeFileSync(join(folder, path), 'console.log(3)');
  expect(print()).toBe('3');
});

it('sees the exports of a CommonJS module change', () => {
  const path = 'node_modules/names/index.js';
  const main = `import * as names from 'names'; console.log(Object.keys(names).includes(process.argv[2]));`;
  const folder = temporaryFolder({ 'main.mjs': main, [path]: 'exports.a = 1;' });
  const isExported = (name: string) => runAlone(folder, 'main.mjs', { program: { args: [name] } }).lines[0];
  expect([isExported('a'), isExported('a'), isExported('b')]).toEqual(['true', 'true', 'false']);
  writeFileSync(join(folder, path), 'exports.b = 1;');
  expect([isExported('a'), isExported('b')]).toEqual(['false', 'true']);
});

it('does not cache the export names of generated modules, whose number has no bound', () => {
  const main = `import { writeFileSync } from 'node:fs';
import { named } from 'legacy';
writeFileSync('generated.cjs', 'exports.generated = ' + Math.random());
console.log(named, typeof (await import('./generated.cjs')).generated);`;
  const saveLookup = vi.spyOn(ModuleService.prototype, 'saveLookup');
  onTestFinished(() => saveLookup.mockRestore());
  expect(runAlone(temporaryFolder({ ...files, 'main.mjs': main }), 'main.mjs').lines).toEqual(['1 number']);
  const keys = saveLookup.mock.calls.map(([key]) => key);
  expect(keys).not.toEqual([]);
  expect(keys.filter((key) => key.includes('exports.generated'))).toEqual([]);
});

it('has the dates, formats, contexts and random values of a Node in UTC', () => {
  expectSameOutput('globals.cjs');
});

it('has a `sessionStorage`, and no `localStorage`', () => {
  const source = `console.log(sessionStorage.length, typeof localStorage, sessionStorage instanceof Storage);
    sessionStorage.setItem('user', 1);
    sessionStorage.room = 'general';
    console.log(JSON.stringify(sessionStorage), sessionStorage.getItem('none'));`;
  expectSameOutput('main.cjs', { files: { 'main.cjs': source }, seeds: [1, 2] });
});

it('keeps the constructors and the properties of the functions that it replaces', () => {
  expectSameOutput('functions.cjs');
});
