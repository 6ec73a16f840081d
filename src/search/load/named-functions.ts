/**
 * Lists the functions of compiled code that have a name. A stack lacks the name of an `async` function after its first
 * `await`, and engines name other functions differently. So timers take their names from this list.
 */
import { createRequire } from 'node:module';
import type { AnyNode } from 'acorn';
import type { NamedFunction } from '../../simulator/runtime/generated-code.ts';

const require = createRequire(import.meta.url);

/** Each function comes after those inside it. The parser is loaded on demand, because few protocols need it. */
export function namedFunctionsIn(code: string): readonly NamedFunction[] {
  const { parse } = require('acorn') as typeof import('acorn');
  const { ancestor } = require('acorn-walk') as typeof import('acorn-walk');
  const found: NamedFunction[] = [];
  ancestor(parse(code, { ecmaVersion: 'latest', sourceType: 'commonjs', locations: true }), {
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
