/**
 * Finds the places where code asks whether a protocol or programs are running. It reads syntax alone, so it knows the
 * usual spellings of that question, and no alias under another name.
 */
import { type Expression, type Node, parseSync, Visitor } from 'oxc-parser';
import type { SourceFile } from './architecture.ts';

export interface Question {
  readonly path: string;
  readonly line: number;
  /** The source text of the question. */
  readonly text: string;
}

/** Names such as `isProgram`, `hasPrograms`, `isOfPrograms`, `runsPrograms` and `isProtocol`. */
const nameOfKind = /^(is(Of|For)?(Programs?|Protocols?)|(has|runs|uses)(Programs|Protocol))$/;

/** `programs` is also the name of each system that has programs. */
const wordsOfKinds: readonly unknown[] = ['programs', 'protocols'];

const keysOfKinds: readonly unknown[] = ['programs', 'protocol', 'program'];

export function questionsIn({ path, text }: SourceFile): Question[] {
  const questions = new Map<number, Question>();
  const report = ({ start, end }: Node) => {
    const line = text.slice(0, start).split('\n').length;
    if (!questions.has(line)) questions.set(line, { path, line, text: text.slice(start, end).replace(/\s+/g, ' ') });
  };
  const { program } = parseSync(path, text, { preserveParens: false });
  const revealsKind = revealerIn(program);
  const checkTest = ({ test }: { readonly test: Expression | null }) => {
    if (test !== null && revealsKind(test)) report(test);
  };
  const imported = new Set<number>();
  const checkName = (node: Node & { readonly name: string }) => {
    if (nameOfKind.test(node.name) && !imported.has(node.start)) report(node);
  };
  new Visitor({
    ImportSpecifier: (node) => void imported.add(node.start),
    Identifier: checkName,
    PrivateIdentifier: checkName,
    IfStatement: checkTest,
    ConditionalExpression: checkTest,
    WhileStatement: checkTest,
    SwitchStatement({ discriminant, cases }) {
      if (isNameOfSystem(discriminant) && cases.some(({ test }) => test && isWordOfKind(test))) report(discriminant);
    },
    UnaryExpression(node) {
      if (['!', 'typeof'].includes(node.operator) && revealsKind(node.argument)) report(node);
    },
    CallExpression(node) {
      const isTest = ['Boolean', 'isArray'].includes(nameOf(node.callee) ?? '');
      if (isTest && node.arguments.some(revealsKind)) report(node);
    },
    LogicalExpression(node) {
      const { operator, left, right } = node;
      if (operator !== '??' && (revealsKind(left) || revealsKind(right))) report(node);
      // With `?? []`, a protocol simply has no programs. Another default is the branch for a protocol.
      const isEmptyDefault = ['[]', '{}'].includes(text.slice(right.start, right.end));
      if (operator === '??' && !isEmptyDefault && readsPrograms(left)) report(node);
    },
    BinaryExpression(node) {
      const { operator, left, right } = node;
      const sides = [left, right];
      if (operator === 'in' && isOneOf(keysOfKinds, left)) report(node);
      if (!/^([=!]==?|[<>]=?)$/.test(operator)) return;
      if (sides.some(isWordOfKind) && sides.some(isNameOfSystem)) report(node);
      if (sides.some(revealsKind) && sides.some(isNothing)) report(node);
    },
  }).visit(program);
  return [...questions.values()].sort((one, other) => one.line - other.line);
}

/**
 * Returns a test for the values that only one kind of system has: the `programs` of a scenario and their number, the
 * `program` and `powerOn` of a node, and the `protocol` of a scenario.
 */
function revealerIn(file: Parameters<Visitor['visit']>[0]): (node: Node) => boolean {
  /** Where a variable `program` comes from a node, and not from a finding's key or a command's option. */
  const scopes: Node[] = [];
  const functions: Node[] = [];
  const enter = (node: Node) => void functions.push(node);
  const exit = () => void functions.pop();
  const add = (pattern: Node, source: string | undefined) => {
    const keys =
      pattern.type === 'ObjectPattern' ? pattern.properties.map((each) => 'key' in each && nameOf(each.key)) : [];
    if (source === 'spec' && keys.includes('program')) scopes.push(functions.at(-1) ?? file);
  };
  new Visitor({
    FunctionDeclaration: enter,
    FunctionExpression: enter,
    ArrowFunctionExpression: enter,
    'FunctionDeclaration:exit': exit,
    'FunctionExpression:exit': exit,
    'ArrowFunctionExpression:exit': exit,
    Property: ({ key, value }) => add(value, nameOf(key)),
    VariableDeclarator({ id, init }) {
      if (init === null) return;
      add(id, nameOf(init));
      if (nameOf(id) === 'program' && isProgramOfNode(init)) scopes.push(functions.at(-1) ?? file);
    },
  }).visit(file);
  const revealsKind = (given: Node): boolean => {
    const node = unchained(given);
    const name = nameOf(node);
    if (name === 'programs' || isProgramOfNode(node)) return true;
    if (node.type === 'Identifier')
      return name === 'program' && scopes.some(({ start, end }) => start <= node.start && node.end <= end);
    if (node.type !== 'MemberExpression') return false;
    if (name === 'length') return nameOf(node.object) === 'programs' && node.object.type !== 'Identifier';
    return name === 'protocol' && ['scenario', 'system', 'code'].includes(nameOf(node.object) ?? '');
  };
  return revealsKind;
}

/** `spec.program`, `node.program`, `layout[0].program`, and the checker's `programs[node]`. */
function isProgramOfNode(given: Node): boolean {
  const node = unchained(given);
  if (node.type !== 'MemberExpression') return false;
  if (node.computed) return nameOf(node.object) === 'programs';
  const owner = unchained(node.object);
  const list = owner.type === 'MemberExpression' && owner.computed ? nameOf(owner.object) : undefined;
  return (
    ['program', 'powerOn'].includes(nameOf(node) ?? '') &&
    (['spec', 'node'].includes(nameOf(owner) ?? '') || list === 'layout')
  );
}

/** Whether a chain such as `programs?.reduce(…)` is undefined just for a protocol. */
function readsPrograms(given: Node): boolean {
  const node = unchained(given);
  if (nameOf(node) === 'programs') return true;
  if (node.type === 'CallExpression') return readsPrograms(node.callee);
  return node.type === 'MemberExpression' && node.optional && readsPrograms(node.object);
}

function unchained(node: Node): Node {
  return node.type === 'ChainExpression' ? node.expression : node;
}

/** The name of a variable, or the last name in `a.b.c`. */
function nameOf(given: Node): string | undefined {
  const node = unchained(given);
  if (node.type === 'Identifier' || node.type === 'PrivateIdentifier') return node.name;
  return node.type === 'MemberExpression' && !node.computed ? nameOf(node.property) : undefined;
}

function isWordOfKind(node: Node): boolean {
  return isOneOf(wordsOfKinds, node) || nameOf(node) === 'programsProtocol';
}

function isNameOfSystem(node: Node): boolean {
  return ['protocol', 'name', 'kind', 'type', 'system'].includes(nameOf(node) ?? '');
}

function isOneOf(values: readonly unknown[], node: Node): boolean {
  return node.type === 'Literal' && values.includes(node.value);
}

function isNothing(node: Node): boolean {
  return nameOf(node) === 'undefined' || isOneOf([null, 0, 1], node);
}
