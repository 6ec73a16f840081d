/** Reads the entry points of package.json as syntax: each function has an example, and internal types stay hidden. */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { type Node, type Program, parseSync, Visitor } from 'oxc-parser';
import { expect, it } from 'vitest';

interface Declaration {
  readonly path: string;
  readonly name: string;
  readonly node: Node;
  readonly comment: string;
}

interface Module {
  readonly declarations: ReadonlyMap<string, Declaration>;
  /** Offsets of the members marked `@internal`, which the build leaves out of the types. */
  readonly internal: ReadonlySet<number>;
  readonly records: ReturnType<typeof parseSync>['module'];
}

const modules = new Map<string, Module>();

function moduleAt(path: string): Module {
  return modules.getOrInsertComputed(path, () => {
    const text = readFileSync(path, 'utf8');
    const { program, comments, module } = parseSync(path, text);
    const declarations = new Map<string, Declaration>();
    for (const statement of program.body) {
      const node = (statement.type === 'ExportNamedDeclaration' && statement.declaration) || statement;
      const { id } = (node.type === 'VariableDeclaration' ? node.declarations[0] : node) as { id?: { name: string } };
      const comment = comments.find(({ end }) => end + 1 === statement.start)?.value ?? '';
      if (id) declarations.set(id.name, { path, name: id.name, node, comment });
    }
    const internal = new Set([...text.matchAll(/@internal \*\/\s*/g)].map((match) => match.index + match[0].length));
    return { declarations, internal, records: module };
  });
}

function pathOf(from: string, request: { readonly value: string } | null): string | undefined {
  return request?.value.startsWith('.') ? posix.join(posix.dirname(from), request.value) : undefined;
}

/** By exported name. The members of `export * as x` count as exports of the module itself. */
function exportsOf(path: string): (readonly [string, Declaration])[] {
  const entries = moduleAt(path).records.staticExports.flatMap((statement) => statement.entries);
  return entries.flatMap(({ moduleRequest, importName, exportName, localName }) => {
    const source = pathOf(path, moduleRequest);
    if (source !== undefined && importName.name === null) return exportsOf(source);
    const found = source === undefined ? lookUp(path, localName.name) : exportedAs(source, importName.name);
    return found === undefined ? [] : [[exportName.name ?? '', found] as const];
  });
}

function exportedAs(path: string, name: string | null): Declaration | undefined {
  return moduleAt(path).declarations.get(name ?? '') ?? exportsOf(path).find(([other]) => other === name)?.[1];
}

/** Undefined for globals, type parameters and the types of packages. */
function lookUp(path: string, name: string | null): Declaration | undefined {
  const { declarations, records } = moduleAt(path);
  for (const { moduleRequest, entries } of records.staticImports) {
    const entry = entries.find(({ localName }) => localName.value === name);
    const source = pathOf(path, moduleRequest);
    if (entry !== undefined && source !== undefined) return exportedAs(source, entry.importName.name);
  }
  return declarations.get(name ?? '');
}

/** The types that a declaration names, outside bodies of functions and internal members. */
function typesIn({ path, node }: Declaration): Declaration[] {
  const names: string[] = [];
  let skippedUntil = 0;
  const skip = ({ end }: Node) => {
    skippedUntil = Math.max(skippedUntil, end);
  };
  const skipInternal = (member: Node) => {
    const isPrivate = 'key' in member && member.key.type === 'PrivateIdentifier';
    if (isPrivate || moduleAt(path).internal.has(member.start)) skip(member);
  };
  const add = (name: Node) => {
    if (name.type === 'Identifier' && name.start >= skippedUntil) names.push(name.name);
  };
  new Visitor({
    BlockStatement: skip,
    TSPropertySignature: skipInternal,
    PropertyDefinition: skipInternal,
    MethodDefinition: skipInternal,
    TSTypeReference: ({ typeName }) => add(typeName),
    TSInterfaceHeritage: ({ expression }) => add(expression),
  }).visit({ type: 'Program', body: [node] } as Program);
  return names.flatMap((name) => lookUp(path, name) ?? []);
}

const entryPoints = Object.values<string>(JSON.parse(readFileSync('package.json', 'utf8')).exports)
  .filter((file) => file.endsWith('.js'))
  .map((file) => file.replace(/^\.\/dist(.*)js$/, 'src$1ts'));
const declarations = entryPoints.flatMap(exportsOf).map(([, declaration]) => declaration);
const exported = new Set(declarations.filter(({ comment }) => !comment.includes('@internal')));

it('shows each public function in an example', () => {
  const functions = [...exported].filter(({ node }) => node.type === 'FunctionDeclaration');
  const lacking = functions.filter(({ name, comment }) => !new RegExp(`@example[^]*\\b${name}[(<]`).test(comment));
  expect(functions.map(({ name }) => name)).toEqual(expect.arrayContaining(['simulate', 'connect', 'framed']));
  expect(lacking.map(({ path, name }) => `${path}: ${name}`)).toEqual([]);
});

function reachedFrom(start: Iterable<Declaration>): ReadonlySet<Declaration> {
  const reached = new Set(start);
  for (const declaration of reached) for (const type of typesIn(declaration)) reached.add(type);
  return reached;
}

it('exports each type that the author of a protocol or a client meets', () => {
  const entries = entryPoints.filter((path) => !path.startsWith('src/api/'));
  const own = entries.flatMap(exportsOf).map(([, declaration]) => declaration);
  const hidden = [...reachedFrom(own.filter((each) => exported.has(each)))].filter((type) => !exported.has(type));
  expect(hidden.map(({ path, name }) => `${path}: ${name}`)).toEqual([]);
});

it('exports from tutti the types in the signatures of its functions', () => {
  const all = exportsOf('src/api/index.ts');
  const functions = all.map(([, declaration]) => declaration).filter(({ node }) => node.type === 'FunctionDeclaration');
  const inSignatures = new Set([...functions, ...functions.flatMap(typesIn)]);
  expect([...inSignatures].filter((type) => !exported.has(type)).map(({ name }) => name)).toEqual([]);
});
