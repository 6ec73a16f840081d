/** Reads the syntax of compiled code, for two things that swc does not provide. */
import { createRequire } from 'node:module';
import type { AnyNode } from 'acorn';
import type { AncestorVisitors } from 'acorn-walk';
import type { NamedFunction } from '../../simulator/runtime/generated-code.ts';

const require = createRequire(import.meta.url);

/** Visits each node after those inside it. The parser is loaded on demand, because few protocols need it. */
function visit(code: string, visitors: AncestorVisitors<unknown>): void {
  const { parse } = require('acorn') as typeof import('acorn');
  const { ancestor } = require('acorn-walk') as typeof import('acorn-walk');
  ancestor(parse(code, { ecmaVersion: 'latest', sourceType: 'commonjs', locations: true }), visitors);
}

/** `return value` in an async generator awaits the value before any `catch` or `finally` runs, which swc leaves out. */
export function withAwaitedReturns(code: string): string {
  if (!code.includes('_wrap_async_generator')) return code;
  const insertions: [offset: number, text: string][] = [];
  visit(code, {
    ReturnStatement({ argument }, _state, ancestors) {
      const call = ancestors[ancestors.findLastIndex(({ type }) => /Function/.test(type)) - 1] as AnyNode | undefined;
      const helper = call?.type === 'CallExpression' ? code.slice(call.callee.start, call.callee.end) : '';
      if (!argument || !/^_wrap_async_generator\d*\._$/.test(helper)) return;
      insertions.push([argument.start, ` yield ${helper}.awaited((`], [argument.end, '))']);
    },
  });
  insertions.sort(([one], [other]) => other - one);
  return insertions.reduce((text, [offset, added]) => text.slice(0, offset) + added + text.slice(offset), code);
}

/**
 * Timers take their names from this list. A stack lacks the name of an `async` function after its first `await`, and
 * engines name other functions differently. Each function comes after those inside it.
 */
export function namedFunctionsIn(code: string): readonly NamedFunction[] {
  const found: NamedFunction[] = [];
  visit(code, {
    Function({ id, loc }, _state, ancestors) {
      const name = id?.name ?? nameGivenBy(ancestors.toReversed().slice(1) as AnyNode[]);
      if (name === undefined || !loc) return;
      found.push({ name, start: [loc.start.line, loc.start.column + 1], end: [loc.end.line, loc.end.column + 1] });
    },
  });
  return found;
}

/** `ancestors` begins with the parent of an anonymous function. */
function nameGivenBy([parent, ...others]: readonly AnyNode[]): string | undefined {
  switch (parent?.type) {
    case 'MethodDefinition':
      if (parent.kind !== 'constructor') return nameOf(parent.key);
      // The parent of a method is the body of its class.
      return nameOf((others[1] as { id?: AnyNode | null }).id) ?? nameGivenBy(others.slice(2));
    case 'Property':
    case 'PropertyDefinition':
      return nameOf(parent.key);
    case 'VariableDeclarator':
      return nameOf(parent.id);
    case 'AssignmentExpression':
      return nameOf(parent.left);
    default:
      return undefined;
  }
}

function nameOf(node: AnyNode | null | undefined): string | undefined {
  if (node?.type === 'MemberExpression') return nameOf(node.property);
  return node?.type === 'Identifier' || node?.type === 'PrivateIdentifier' ? node.name : undefined;
}
