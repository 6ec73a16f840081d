/** Checks that a value is a protocol, member by member. The result of `layout` is checked when it is called. */
import { commandArgumentKinds, observationNames, type Protocol, roles } from '../contract/index.ts';

interface MemberRule {
  readonly member: keyof Protocol;
  readonly isRequired?: true;
  /** Completes "must be". */
  readonly requirement: string;
  readonly isValid: (value: unknown) => boolean;
}

const topologyParts = ['shards', 'replicas', 'gateways', 'retention'];

const memberRules: readonly MemberRule[] = [
  {
    member: 'name',
    isRequired: true,
    requirement: 'a name of lower-case letters, digits and hyphens',
    isValid: isName,
  },
  { member: 'summary', isRequired: true, requirement: 'one line of text', isValid: isSingleLine },
  { member: 'layout', isRequired: true, requirement: 'a function of the topology', isValid: isFunction },
  {
    member: 'topologyOptions',
    requirement: `a list of ${topologyParts.join(', ')}`,
    isValid: listOf((part) => topologyParts.includes(String(part))),
  },
  {
    member: 'settings',
    requirement: 'settings by name, each { summary, default, min, max, chaos? } with integers in order',
    isValid: recordOf(isSetting),
  },
  { member: 'codec', requirement: '{ encode, decode, key? } with functions', isValid: isCodec },
  { member: 'admits', requirement: 'a function of a packet and the rights of a client', isValid: isFunction },
  { member: 'diskReader', requirement: 'a function of a node', isValid: isFunction },
  {
    member: 'observes',
    requirement: `a list of observations (${observationNames.join(', ')})`,
    isValid: listOf((name) => observationNames.some((known) => known === name)),
  },
  {
    member: 'faultBudget',
    requirement:
      '{ badCopies, lostNodes, redundantFiles? } with whole numbers, or lostNodes: minority, and names of files',
    isValid: isBudget,
  },
  {
    member: 'commands',
    requirement: `lists by role (${roles.join(', ')}) of names or { name, arguments?, followedBy? }, where an argument is a list of values or one of ${commandArgumentKinds.join(', ')}`,
    isValid: recordOf((names, role) => roles.some((known) => known === role) && isCommandList(names)),
  },
  {
    member: 'positions',
    requirement: 'consecutive or sparse',
    isValid: (value) => value === 'consecutive' || value === 'sparse',
  },
  { member: 'heartbeats', requirement: 'a list of kinds of packets', isValid: listOf(isSingleLine) },
  { member: 'sometimes', requirement: 'a list of names', isValid: listOf(isSingleLine) },
  {
    member: 'properties',
    requirement: 'a list of { name, summary, clauses, create }',
    isValid: listOf(
      (value) =>
        hasMember(value, 'name', isSingleLine) &&
        hasMember(value, 'clauses', isObject) &&
        hasMember(value, 'create', isFunction),
    ),
  },
  {
    member: 'mutants',
    requirement: 'mutants by name, each { summary, breaks, canary?, apply }',
    isValid: recordOf(
      (value, name) =>
        isName(name) &&
        hasMember(value, 'breaks', listOf(isSingleLine)) &&
        hasMember(
          value,
          'canary',
          (pin) =>
            pin === undefined || (hasMember(pin, 'scenario', isSingleLine) && hasMember(pin, 'seed', isSingleLine)),
        ) &&
        hasMember(value, 'apply', isFunction),
    ),
  },
];

/** @throws ProtocolFileError for the first wrong member. */
export function validateProtocol(value: unknown, file: string): Protocol {
  if (!isObject(value)) {
    throw new ProtocolFileError(
      file,
      `the default export must be a protocol, but is ${describeValue(value)}`,
      'write `export default protocol`, with an object that has name, summary and layout',
    );
  }
  for (const { member, isRequired, requirement, isValid } of memberRules) {
    const found = value[member];
    if (found === undefined ? !isRequired : isValid(found)) continue;
    const description = found === undefined ? 'missing' : describeValue(found);
    throw new ProtocolFileError(
      file,
      `the protocol's \`${member}\` must be ${requirement}, but is ${description}`,
      `correct \`${member}\`; the type Protocol of 'tutti' says what each member means`,
    );
  }
  return value as unknown as Protocol;
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isFunction(value: unknown): boolean {
  return typeof value === 'function';
}

function isSingleLine(value: unknown): boolean {
  return typeof value === 'string' && /^.+$/.test(value);
}

function isName(value: unknown): boolean {
  return typeof value === 'string' && /^[a-z0-9-]+$/.test(value);
}

function isCodec(value: unknown): boolean {
  if (!hasMember(value, 'encode', isFunction) || !hasMember(value, 'decode', isFunction)) return false;
  return hasMember(value, 'key', (key) => key === undefined || isFunction(key));
}

function isBudget(value: unknown): boolean {
  const isCount = (count: unknown) => Number.isSafeInteger(count) && Number(count) >= 0;
  const hasCounts =
    hasMember(value, 'badCopies', isCount) &&
    hasMember(value, 'lostNodes', (lost) => lost === 'minority' || isCount(lost));
  return hasCounts && hasMember(value, 'redundantFiles', (files) => files === undefined || listOf(isSingleLine)(files));
}

function isSetting(value: unknown): boolean {
  if (!isObject(value) || !isSingleLine(value.summary)) return false;
  const { min, max, chaos = value } = value;
  return isObject(chaos) && isAscending([min, value.default, max]) && isAscending([min, chaos.min, chaos.max, max]);
}

function isAscending(values: readonly unknown[]): boolean {
  return values.every((value, nth) => Number.isSafeInteger(value) && Number(values[nth - 1] ?? value) <= Number(value));
}

function isCommandList(commands: unknown): boolean {
  const isValue = (value: unknown) => typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value);
  const isArgument = (kind: unknown) =>
    Array.isArray(kind) ? kind.length > 0 && kind.every(isValue) : commandArgumentKinds.some((known) => known === kind);
  if (!Array.isArray(commands)) return false;
  return commands.every((command) => {
    if (!isObject(command)) return isSingleLine(command);
    const { name, followedBy = name, arguments: kinds = {} } = command;
    return (
      /^[a-z]/.test(String(name)) &&
      isName(name) &&
      recordOf(isArgument)(kinds) &&
      commands.some((other) => other?.name === followedBy)
    );
  });
}

function hasMember(value: unknown, member: string, isValid: (value: unknown) => boolean): boolean {
  return isObject(value) && isValid(value[member]);
}

function listOf(isValid: (value: unknown) => boolean): (value: unknown) => boolean {
  return (value) => Array.isArray(value) && value.every((item) => isValid(item));
}

function recordOf(isValid: (value: unknown, name: string) => boolean): (value: unknown) => boolean {
  return (value) => isObject(value) && Object.entries(value).every(([name, item]) => isValid(item, name));
}

function describeValue(value: unknown): string {
  if (typeof value === 'function') return 'a function';
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object' && value !== null) return 'an object';
  const text = typeof value === 'string' ? JSON.stringify(value) : String(value);
  return text.length > 60 ? `${text.slice(0, 59)}…` : text;
}

/** A mistake in a user's protocol file. */
export class ProtocolFileError extends Error {
  override readonly name = 'ProtocolFileError';
  /** `file`, `file:line` or `file:line:column`. */
  readonly location: string;
  /** How to fix the mistake. */
  readonly remedy: string;

  constructor(where: string, description: string, remedy: string) {
    super(`${where}: ${description}`);
    this.location = where;
    this.remedy = remedy;
  }
}
