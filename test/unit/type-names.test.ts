/** A search for the name of an exported type must find one meaning. */
import { readdirSync, readFileSync } from 'node:fs';
import { parseSync } from 'oxc-parser';
import { expect, it } from 'vitest';
import { withForwardSlashes } from '../../src/base/files/folders.ts';
import { groupBy } from '../../src/base/lists.ts';

/** Users import both `ListEntry` types by this name, from `tutti/user` and from `tutti/contract`. */
const publicTwice = { ListEntry: ['src/clients/user/definition.ts', 'src/contract/observer.ts'] };

const typeDeclarations = ['ClassDeclaration', 'TSInterfaceDeclaration', 'TSTypeAliasDeclaration'];

/** Interfaces of one name in one file merge, and so count once. */
function exportedTypesOf(path: string): ReadonlySet<string> {
  const { body } = parseSync(path, readFileSync(path, 'utf8')).program;
  const exported = body.flatMap((node) => (node.type === 'ExportNamedDeclaration' && node.declaration) || []);
  const types = exported.filter(({ type }) => typeDeclarations.includes(type));
  return new Set(types.flatMap((node) => ('id' in node && node.id?.type === 'Identifier' ? node.id.name : [])));
}

it('exports no type name from two declarations', () => {
  const paths = readdirSync('src', { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.tsx?$/.test(name))
    .map((name) => withForwardSlashes(`src/${name}`))
    .sort();
  const types = paths.flatMap((path) => Array.from(exportedTypesOf(path), (name) => ({ name, path })));
  const repeated = groupBy(types, ({ name }) => name).filter((group) => group.length > 1);
  const pathsByName = repeated.map((group) => [group[0].name, group.map(({ path }) => path)]);
  expect(Object.fromEntries(pathsByName)).toEqual(publicTwice);
});
