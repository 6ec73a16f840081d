/** TypeScript extends Node's loaders, which differ between versions. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const project = {
  'base.json': '{ "compilerOptions": { "experimentalDecorators": true, "emitDecoratorMetadata": true } }',
  'tsconfig.json': '{ "extends": "./base.json", /* aliases */ "compilerOptions": { "paths": { "@/*": ["./lib/*"] } } }',
  'lib/index.ts': 'export * from "./kinds.js"; export default 1;',
  'lib/kinds.ts': 'export enum Kind { Say = "say" } export interface Shape {} export class Store {}',
  'lib/old.cts': 'import path = require("path"); export const separator: string = path.sep;',
  'lib/data.json': '{ "port": 80 }',
  'node_modules/tools/twice.js': 'module.exports = (value) => 2 * value;',
  'main.ts': `import { Kind, Shape, Store } from './lib';
    import { separator } from '@/old.cjs';
    import data from '@/data.json';
    import twice from 'tools/twice';
    import { always } from 'tutti/user';
    interface Unused {
      shape: Shape;
    }
    Reflect.metadata = (key, types) => () => void (key === 'design:paramtypes' && console.log(types[0].name));
    @((target) => target)
    class Service { constructor(private store: Store) {} }
    console.log(Kind.Say, separator, twice(data.port), typeof require);
    import('./lib').then((lib) => always(lib.Kind.Say + lib.default !== 'say1', 'fails here'));`,
};

it.each([
  ['module', 'undefined'],
  ['commonjs', 'function'],
])('runs a project of type %s with paths and decorators, and reports lines of the source', (type, typeOfRequire) => {
  const { lines, result } = runAlone(
    temporaryFolder({ ...project, 'package.json': JSON.stringify({ type }) }),
    'main.ts',
  );
  expect(lines).toEqual(['Store', `say / 160 ${typeOfRequire}`]);
  expect(JSON.stringify(result.findings)).toMatch(/fails here.*main\.ts:13:/);
});

it.each([
  ['ES2021', 'false'],
  ['ES2022', 'true'],
  ['ES2025', 'true'],
])('defines class fields as tsc does with the target %s', (target, isDefined) => {
  const folder = temporaryFolder({
    'tsconfig.json': JSON.stringify({ compilerOptions: { target } }),
    'main.ts': "class A { field?: number } console.log('field' in new A());",
  });
  expect(runAlone(folder, 'main.ts').lines).toEqual([isDefined]);
});

it('compiles a file once, although the program registers a loader', () => {
  const folder = temporaryFolder({
    'app.ts': 'const port: number = 80; console.log(port);',
    'main.cjs': `require.extensions['.ts'] = require.extensions['.js'] = () => console.log('compiles again');
      require('./app');`,
  });
  expect(runAlone(folder, 'main.cjs').lines).toEqual(['80']);
});

it('runs the circular imports and callable namespaces of NestJS projects', () => {
  const service = (name: string, other: string) => `import { ${other} } from './${other}';
    @((target) => target) export class ${name} { constructor(other: ${other}) {} }`;
  const folder = temporaryFolder({
    ...project,
    'tsconfig.json': '{ "extends": "./base.json", "compilerOptions": { "module": "CommonJS", "target": "ES2021" } }',
    'Users.ts': service('Users', 'Rooms'),
    'Rooms.ts': service('Rooms', 'Users'),
    'main.ts': `import * as twice from 'tools/twice'; import { Users } from './Users'; console.log(Users.name, twice(1));`,
  });
  expect(runAlone(folder, 'main.ts').lines).toEqual(['Users 2']);
});

it("ignores a package's tsconfig.json that extends a missing file", () => {
  const folder = temporaryFolder({
    'node_modules/lib/tsconfig.json': '{ "extends": "@absent/base/tsconfig.json" }',
    'node_modules/lib/port.ts': 'export const port: number = 80;',
    'main.ts': "import { port } from 'lib/port.ts'; console.log(port);",
  });
  expect(runAlone(folder, 'main.ts').lines).toEqual(['80']);
});

it('reports the line of a syntax error', () => {
  const { result } = runAlone(temporaryFolder({ 'main.ts': 'type A = 1;\n\nconst a: = 1;\n' }), 'main.ts');
  expect(JSON.stringify(result.findings)).toContain('main.ts:3:10');
});

it.each(['setTimeout(console.log, 1, N);', 'setTimeout(console.log, 1, await N);'])(
  'caches %s by content',
  (source) => {
    const folder = temporaryFolder();
    for (const digit of ['1', '2']) {
      writeFileSync(join(folder, 'main.ts'), source.replace('N', digit));
      expect(runAlone(folder, 'main.ts').lines).toEqual([digit]);
    }
  },
);

it('preloads the modules of NODE_OPTIONS, except for compilers', () => {
  const folder = temporaryFolder({ 'a.cjs': 'console.log(1)', 'b.mts': 'console.log(2)', 'main.ts': 'console.log(3)' });
  const env = { NODE_OPTIONS: '--import tsx --import=./b.mts -r ./a.cjs' };
  expect(runAlone(folder, 'main.ts', { program: { env } }).lines).toEqual(['1', '2', '3']);
});

it('keeps a condition of NODE_OPTIONS that has the name of a compiler', () => {
  const folder = temporaryFolder({
    'package.json': JSON.stringify({ imports: { '#x': { tsx: './a.cjs', default: './b.cjs' } } }),
    'a.cjs': 'console.log("tsx")',
    'b.cjs': 'console.log("default")',
    'main.cjs': 'require("#x")',
  });
  const env = { NODE_OPTIONS: '--conditions=tsx' };
  expect(runAlone(folder, 'main.cjs', { program: { env } }).lines).toEqual(['tsx']);
});
