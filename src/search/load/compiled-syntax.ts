/** Reads the syntax of compiled code, for what swc does not provide. */
import { createRequire } from 'node:module';
import type { AnyNode } from 'acorn';
import type { AncestorVisitors } from 'acorn-walk';
import type { NamedFunction } from '../../simulator/runtime/generated-code.ts';

const require = createRequire(import.meta.url);

/** Visits each node after those inside it. The parser is loaded on demand, because few protocols need it. */
function visit(code: string, visitors: AncestorVisitors<unknown>): void {
  const { parse } = require('acorn') as typeof import('acorn');
  const { ancestor } = require('acorn-walk') as typeof import('acorn-walk');
  // V8 reports an `await` at the top level later, with its line.
  const lenient = { allowAwaitOutsideFunction: true, allowReturnOutsideFunction: true };
  ancestor(parse(code, { ecmaVersion: 'latest', locations: true, ...lenient }), visitors);
}

/** Corrects three differences between the generators of swc and `async` functions. All lines keep their numbers. */
export function withCorrectedLowering(code: string): string {
  if (!/_async_to_generator|_wrap_async_generator/.test(code)) return code;
  const insertions: [offset: number, text: string][] = [];
  /** The name of the helper whose result the node calls, as in `helper(function* () {}).call(this)`. */
  const helperCalledBy = (node: AnyNode | undefined) =>
    node?.type === 'CallExpression'
      ? /^_\w*async\w*\._(?=\()/.exec(code.slice(node.start, node.start + 40))?.[0]
      : undefined;
  visit(code, {
    // In an async generator, `return value` awaits the value before any `catch` or `finally` runs.
    ReturnStatement({ argument }, _state, ancestors) {
      const helper = helperCalledBy(
        ancestors[ancestors.findLastIndex(({ type }) => /Function/.test(type)) - 1] as AnyNode,
      );
      if (!argument || !helper?.startsWith('_wrap_async_generator')) return;
      insertions.push([argument.start, ` yield ${helper}.awaited((`], [argument.end, '))']);
    },
    ArrowFunctionExpression({ start, end, params, body }) {
      const last = body.type === 'BlockStatement' ? body.body.at(-1) : undefined;
      const call =
        last?.type === 'ExpressionStatement'
          ? last.expression
          : last?.type === 'ReturnStatement'
            ? last.argument
            : body;
      const helper = helperCalledBy(call ?? undefined);
      if (!helper?.startsWith('_async_to_generator')) return;
      // If the arrow uses `super`, swc forgets to return its promise.
      if (last?.type === 'ExpressionStatement') insertions.push([last.start, 'return ']);
      // An error in the parameters rejects the promise.
      if (params.some(({ type }) => type !== 'Identifier'))
        insertions.push([start, `${helper}.rejecting(`], [end, ')']);
    },
  });
  insertions.sort(([one], [other]) => one - other);
  const parts = insertions.map(([offset, text], nth) => text + code.slice(offset, insertions[nth + 1]?.[0]));
  return code.slice(0, insertions[0]?.[0]) + parts.join('');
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
    case 'CallExpression':
      return nameOf(parent.callee) === 'rejecting' ? nameGivenBy(others) : undefined;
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
