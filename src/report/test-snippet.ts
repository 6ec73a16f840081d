/**
 * A failure as the source of a vitest test that fails until the bug is fixed. It contains everything but the protocol.
 * The *schedule* lists the faults, operations and random values of the run; the counterexample's `elements` are those
 * that remain after shrinking. A violation's `signature` names the broken rule. A *mutant* is a deliberate bug in the
 * protocol.
 */
import type { Operation } from '../contract/index.ts';
import type { Failure } from '../failures/failure.ts';

export interface SnippetOptions {
  /** The protocol's file relative to the test; undefined for a protocol that comes with tutti. */
  readonly protocolFile: string | undefined;
}

/** A complete test file. */
export function testSnippet(failure: Failure, { protocolFile }: SnippetOptions): string {
  const { scenario, schedule, mutant, violation, counterexample } = failure;
  const operations = schedule.operations?.map(({ operation, ...when }) => ({
    ...when,
    operation: operationSource(operation),
  }));
  const hasMessages = schedule.operations?.some(({ operation }) => operation.kind === 'broadcast') === true;
  const protocol =
    protocolFile !== undefined ? 'protocol' : failure.protocol && `protocol: ${toSource(failure.protocol, 0)}`;
  const options = [protocol, mutant && `mutant: ${toSource(mutant, 0)}`, 'schedule'].filter(Boolean).join(', ');
  const lines = [
    comment(`${violation.signature}: ${violation.description}`),
    ...(counterexample?.elements ?? []).map(({ description, resultWithout }) =>
      comment(resultWithout === undefined ? `  ${description}` : `  ${description} (without this: ${resultWithout})`),
    ),
    `import { ${hasMessages ? 'makeMessage, ' : ''}type Schedule, simulate } from 'tutti';`,
    `import 'tutti/vitest';`,
    `import { expect, it } from 'vitest';`,
    ...(protocolFile === undefined ? [] : [`import protocol from ${toSource(importPath(protocolFile), 0)};`]),
    '',
    `const scenario = ${toSource(scenario, 0)};`,
    '',
    `const schedule: Schedule = ${toSource({ ...schedule, ...(operations && { operations }) }, 0)};`,
    '',
    `it(${toSource(`does not violate ${violation.signature}`, 0)}, () => {`,
    `  const run = simulate(scenario, { ${options} });`,
    '  // The schedule is small already, so the run may deliver too little to count as held.',
    '  expect(run).toHold({ allowVacuous: true, shrinkRuns: 0, failureFolder: false });',
    '});',
  ];
  return `${lines.join('\n')}\n`;
}

/** Code that `toSource` prints as it is, without quotes. */
class SourceText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

const decoder = new TextDecoder();

function operationSource(operation: Operation): unknown {
  if (operation.kind !== 'broadcast') return operation;
  const { message, ...rest } = operation;
  const body = decoder.decode(message.bytes).slice(message.id.length + 1);
  return { ...rest, message: new SourceText(`makeMessage(${toSource(message.id, 0)}, ${toSource(body, 0)})`) };
}

const maxColumns = 100;

/** A value as source, on one line if it fits. */
function toSource(value: unknown, depth: number): string {
  if (value instanceof SourceText) return value.text;
  if (typeof value === 'string')
    return `'${JSON.stringify(value).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
  if (typeof value !== 'object' || value === null) return String(value);
  const items = Array.isArray(value)
    ? value.map((item) => toSource(item, depth + 1))
    : Object.entries(value).map(([key, item]) => `${propertyKey(key)}: ${toSource(item, depth + 1)}`);
  const [open, close, space] = Array.isArray(value) ? ['[', ']', ''] : ['{', '}', ' '];
  if (items.length === 0) return `${open}${close}`;
  const line = `${open}${space}${items.join(', ')}${space}${close}`;
  if (!line.includes('\n') && 2 * depth + line.length <= maxColumns) return line;
  const indent = '  '.repeat(depth + 1);
  return `${open}\n${items.map((item) => `${indent}${item},\n`).join('')}${'  '.repeat(depth)}${close}`;
}

function propertyKey(key: string): string {
  return /^[A-Za-z_$][\w$]*$/.test(key) ? key : toSource(key, 0);
}

/** A path for an import: with slashes, and starting with `./` so that it names no package. */
function importPath(file: string): string {
  const path = file.replaceAll('\\', '/');
  return /^(\.{0,2}\/|[A-Za-z]:\/)/.test(path) ? path : `./${path}`;
}

function comment(text: string): string {
  return `// ${text.replace(/[\r\n\u2028\u2029]+/g, ' ')}`;
}
