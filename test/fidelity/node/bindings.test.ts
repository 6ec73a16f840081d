/** These tests fail when a release of Node adds a way to the real machine that nobody has reviewed. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type AnyNode, parse } from 'acorn';
import { ancestor } from 'acorn-walk';
import { expect, it } from 'vitest';
import { allowedBindingFunctions } from '../../../src/programs/node/thread/isolation/allowed-functions.ts';

interface NodeInternals {
  readonly functions: Record<string, { name: string; isReplaceable: boolean; methods: string[] }[]>;
  readonly preloaded: Record<string, string>;
}

const inFolder = (name: string) => join(import.meta.dirname, name);
const { functions, preloaded }: NodeInternals = JSON.parse(
  execFileSync(process.execPath, ['--expose-internals', '--no-warnings', inFolder('node-internals.cjs')], {
    encoding: 'utf8',
    maxBuffer: 50_000_000,
  }),
);

const isAllowed = (binding: string, name: string) => allowedBindingFunctions[binding]?.split(/\s+/).includes(name);
const unlistedOf = (binding: string) => (functions[binding] ?? []).filter(({ name }) => !isAllowed(binding, name));

/** The entries of a file whose lines are `owner: name name …`, each as `owner: name`. */
function reviewedIn(file: string): Set<string> {
  const lines = readFileSync(inFolder(file), 'utf8').split('\n');
  return new Set(
    lines
      .filter((line) => line !== '' && !line.startsWith('#'))
      .flatMap((line) => {
        const [owner, ...names] = line.split(' ');
        return names.map((name) => `${owner} ${name}`);
      }),
  );
}

it('knows each native function of Node, and each method of an allowed class', () => {
  const found = Object.entries(functions).flatMap(([binding, all]) =>
    all.flatMap(({ name, methods }) =>
      isAllowed(binding, name) ? methods.map((method) => `${binding}.${name}: ${method}`) : [`${binding}: ${name}`],
    ),
  );
  expect(found).toContain('fs: open');
  const advice = 'add each to allowed-functions.ts if it only computes, or else to reviewed-functions.txt';
  expect([...new Set(found).difference(reviewedIn('reviewed-functions.txt'))], advice).toEqual([]);
});

it('can replace each function that is not allowed', () => {
  const unlisted = Object.keys(functions).flatMap(unlistedOf);
  expect(unlisted.filter(({ isReplaceable }) => !isReplaceable)).toEqual([]);
});

/** The clocks and generators that Node's modules get from other places than a binding. */
const javaScriptSources: Readonly<Record<string, readonly string[]>> = {
  primordials: ['Date', 'DateNow', 'MathRandom'],
  'internal/perf/utils': ['now', 'getTimeOriginTimestamp', 'getMilestoneTimestamp'],
};

/** The references to a clock, or to a function that is not allowed, that a module keeps and a replacement misses. */
function capturesIn(source: string): string[] {
  const tree = parse(source, { ecmaVersion: 'latest', allowReturnOutsideFunction: true });
  const ownersByVariable = new Map([['primordials', 'primordials']]);
  const ownerOf = (node: AnyNode | null | undefined) => {
    if (node?.type === 'Identifier') return ownersByVariable.get(node.name);
    if (node?.type !== 'CallExpression' || node.callee.type !== 'Identifier') return undefined;
    const [argument] = node.arguments;
    const isImport = ['internalBinding', 'require'].includes(node.callee.name) && argument?.type === 'Literal';
    if (!isImport) return undefined;
    const id = String(argument.value);
    return node.callee.name === 'internalBinding' || id in javaScriptSources ? id : undefined;
  };
  const captures: string[] = [];
  const check = (owner: string | undefined, key: AnyNode) => {
    if (owner === undefined || key.type !== 'Identifier') return;
    const watched = javaScriptSources[owner] ?? unlistedOf(owner).map(({ name }) => name);
    if (watched.includes(key.name)) captures.push(`${owner}.${key.name}`);
  };
  ancestor(tree, {
    VariableDeclarator({ id, init }) {
      const owner = ownerOf(init);
      if (id.type === 'Identifier' && owner !== undefined) ownersByVariable.set(id.name, owner);
      if (id.type !== 'ObjectPattern') return;
      for (const property of id.properties) if (property.type === 'Property') check(owner, property.key);
    },
    MemberExpression(node, _state, ancestors) {
      const parent = ancestors.at(-2) as AnyNode;
      const isCall = (parent.type === 'CallExpression' || parent.type === 'NewExpression') && parent.callee === node;
      if (!isCall) check(ownerOf(node.object), node.property);
    },
  });
  return captures;
}

it('knows each reference that Node captures before tutti can replace it', () => {
  const found = Object.entries(preloaded).flatMap(([id, source]) => capturesIn(source).map((name) => `${id}: ${name}`));
  expect(found).toContain('internal/event_target: internal/perf/utils.now');
  const advice = 'replace the functions that use each reference, and add it to reviewed-captures.txt';
  expect([...new Set(found).difference(reviewedIn('reviewed-captures.txt'))], advice).toEqual([]);
});
