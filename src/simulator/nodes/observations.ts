/**
 * Validates each observation before the checker gets it: the node has the right role, the protocol declares the
 * observation, and the arguments are well-formed. An invalid one is reported as a bug of the protocol. Position NaN,
 * for example, would make every comparison false, and a check would pass.
 */
import { defined } from '../../base/assert.ts';
import {
  type ArgumentKind,
  isPosition,
  isPositionOrZero,
  type ListChange,
  type Message,
  type NodeId,
  type ObservationName,
  type Outcome,
  observationNames,
  observations,
  type Role,
} from '../../contract/index.ts';
import type { Observation } from '../engine/trace.ts';
import { describeThrown } from '../sandbox/stack-trace.ts';

/** The protocol's declarations, and the nodes of the run. */
export interface DeclaredObservations {
  /** The observations that the protocol declares, including the required ones; undefined: all. */
  readonly observes?: ReadonlySet<ObservationName> | undefined;
  /** The coverage points that it may report; undefined: any. */
  readonly sometimes?: readonly string[] | undefined;
  readonly positions?: 'consecutive' | 'sparse' | undefined;
  /** The remedy for a server that makes a report which only a client may make. */
  readonly roleRemedy?: string | undefined;
  /** The nodes, in the order of their ids. */
  readonly layout: readonly {
    readonly role: Role;
    readonly shard?: number | undefined;
    readonly isPeer?: boolean | undefined;
  }[];
}

interface ArgumentCheck {
  /** Completes "expected …". */
  readonly description: string;
  isValid(value: unknown, validator: ObservationValidator, node: NodeId): boolean;
}

const outcomes: ReadonlySet<unknown> = new Set<Outcome>(['acknowledged', 'rejected', 'unknown']);

const checks: Readonly<Record<ArgumentKind, ArgumentCheck>> = {
  text: { description: 'a string', isValid: isText },
  'optional text': { description: 'a string or undefined', isValid: (value) => value === undefined || isText(value) },
  position: {
    description: 'a position (an integer from 1 on)',
    isValid: (value) => isPosition(value as number),
  },
  'position or 0': { description: 'a position or 0', isValid: (value) => isPositionOrZero(value as number) },
  integer: {
    description: 'an integer from 0 on',
    isValid: (value) => Number.isSafeInteger(value) && (value as number) >= 0,
  },
  message: { description: 'a message ({ id, bytes })', isValid: isMessage },
  messages: {
    description: 'a list of messages',
    isValid: (value) => Array.isArray(value) && value.every(isMessage),
  },
  'list change': { description: '{ keptAbove, entries, keptBelow, isFromStart }', isValid: isListChange },
  outcome: { description: 'acknowledged, rejected or unknown', isValid: (value) => outcomes.has(value) },
  client: { description: 'the id of a client', isValid: (value, validator) => validator.roleOf(value) === 'client' },
  server: {
    description: 'the id of a node that is not a client',
    isValid: (value, validator) => !['client', undefined].includes(validator.roleOf(value)),
  },
  'own shard': {
    description: 'the shard of the node',
    isValid: (value, validator, node) => validator.isShardOf(value, node),
  },
  'declared name': {
    description: 'one of the `sometimes` that the protocol declares',
    isValid: (value, validator) => isText(value) && validator.isDeclared(value),
  },
};

const checksByName = new Map(
  observationNames.map((name) => [name, observations[name].arguments.map(([, kind]) => checks[kind])]),
);

export class ObservationValidator {
  readonly #declared: DeclaredObservations;

  constructor(declared: DeclaredObservations) {
    this.#declared = declared;
  }

  /** Whether the node's role and the protocol's `observes` allow it. `sometimes` and `printed` need not be listed. */
  isAllowed(node: NodeId, name: ObservationName): boolean {
    const { observes } = this.#declared;
    if (!this.#hasRoleFor(node, name)) return false;
    return name === 'sometimes' || name === 'printed' || (observes?.has(name) ?? true);
  }

  isValid(
    node: NodeId,
    report: { readonly name: ObservationName; readonly detail: readonly unknown[] },
  ): report is Observation {
    return this.isAllowed(node, report.name) && this.#findInvalid(node, report.name, report.detail) < 0;
  }

  /** Sparse positions are any safe integers. */
  isSparseDelivery(room: unknown, position: number, message: unknown): boolean {
    return this.#declared.positions === 'sparse' && Number.isSafeInteger(position) && isValidDelivery(room, 1, message);
  }

  /** Why an observation is invalid, as the rest of a sentence that begins with the node's name. */
  describeProblem(node: NodeId, name: ObservationName, values: readonly unknown[]): string {
    const { role, isForPeers } = observations[name];
    if (!this.#hasRoleFor(node, name)) {
      const { roleRemedy } = this.#declared;
      const remedy = role === 'client' && roleRemedy !== undefined ? `; ${roleRemedy}` : '';
      return `reports ${name}, which is for ${role}s${isForPeers ? ' and peers' : ''}, and is a ${this.roleOf(node)}${remedy}`;
    }
    if (!this.isAllowed(node, name)) return `reports ${name}, which its protocol does not declare in \`observes\``;
    const isSparse = name === 'delivered' && this.#declared.positions === 'sparse' && Number.isSafeInteger(values[1]);
    // Any integer is a valid sparse position, so another argument is wrong.
    const index = this.#findInvalid(node, name, isSparse ? values.with(1, 1) : values);
    const [argument, kind] = observations[name].arguments[index] as readonly [string, ArgumentKind];
    return `reports ${name} with ${argument} ${showValue(values[index])}, expected ${checks[kind].description}`;
  }

  #hasRoleFor(node: NodeId, name: ObservationName): boolean {
    const { role, isForPeers } = observations[name];
    if (role === undefined || role === this.roleOf(node)) return true;
    return isForPeers === true && this.#declared.layout[node - 1]?.isPeer === true;
  }

  /** The index of the first invalid argument; -1 when all are valid. */
  #findInvalid(node: NodeId, name: ObservationName, values: readonly unknown[]): number {
    const argumentChecks = defined(checksByName.get(name), 'the observation');
    return argumentChecks.findIndex((check, index) => !check.isValid(values[index], this, node));
  }

  /** Undefined if the value is not a node id. */
  roleOf(node: unknown): Role | undefined {
    return typeof node === 'number' ? this.#declared.layout[node - 1]?.role : undefined;
  }

  isShardOf(shard: unknown, node: NodeId): boolean {
    const own = this.#declared.layout[node - 1]?.shard;
    return own === undefined ? isPosition(shard as number) : shard === own;
  }

  isDeclared(name: string): boolean {
    return this.#declared.sometimes?.includes(name) ?? true;
  }
}

/** Checks the arguments of `delivered` and `applied` without a table: the hot path. */
export function isValidDelivery(room: unknown, position: number, message: unknown): boolean {
  return isText(room) && isPosition(position) && isMessage(message);
}

function isText(value: unknown): value is string {
  return typeof value === 'string';
}

function isMessage(value: unknown): value is Message {
  if (typeof value !== 'object' || value === null) return false;
  const { id: messageId, bytes } = value as Partial<Message>;
  return typeof messageId === 'string' && bytes instanceof Uint8Array;
}

function isListChange(value: unknown): boolean {
  const { keptAbove, entries, keptBelow, isFromStart, state = '' }: ListChange = Object(value);
  if (!isText(state)) return false;
  const hasEntries =
    Array.isArray(entries) &&
    entries.every((entry) => isMessage(entry?.message) && typeof entry.isPending === 'boolean');
  return hasEntries && isPositionOrZero(keptAbove) && isPositionOrZero(keptBelow) && typeof isFromStart === 'boolean';
}

function showValue(value: unknown): string {
  return Array.isArray(value) ? `[${value.map(showValue).join(', ')}]` : describeThrown(value);
}
