/**
 * Gives ids and bodies to the planned operations of a case. A message has the number that its action stores: `c3-17`.
 * Requests have their own sequence of numbers: `c3-join-1`, `c1-edit-2`.
 */
import { type MessageId, makeMessage, type Operation, type RoomId } from '../../contract/index.ts';
import type { ScheduledOperation } from '../../scenario/actions.ts';
import type { Alphabet, PlannedOperation } from '../../scenario/types.ts';
import type { PlannedBroadcasts } from '../../scenario/workload.ts';
import { hashText } from '../../simulator/random/index.ts';
import { bodyCycleOf, messageBody } from './body.ts';
import type { MessageNumbers } from './message-numbers.ts';

/** One phase of a test. `phase` counts from 1. */
export interface ScriptPlace {
  readonly test: string;
  readonly phase: number;
}

interface ScriptedOptions {
  readonly numbers: MessageNumbers;
  readonly alphabet: Alphabet;
  /** The number of the first read. */
  readonly firstRead: number;
  /** The number of the first join, leave, kick, edit or delete. */
  readonly firstRequest: number;
}

export class ScriptedOperations {
  readonly #options: ScriptedOptions;
  readonly #counts = new Map<string, number>();
  readonly #usedNumbers = new Set<number>();
  /** The latest message for each combination of test and message name. Edits and deletes refer to messages by name. */
  readonly #named = new Map<string, { readonly room: RoomId; readonly messageId: MessageId }>();

  constructor(options: ScriptedOptions) {
    this.#options = options;
  }

  /**
   * Each call assigns a new id, even for the same planned operation. Returns undefined for an edit or delete of a
   * message that was not sent.
   */
  create({ node, operation }: PlannedOperation, test?: string): Operation | undefined {
    switch (operation.kind) {
      case 'broadcast': {
        const { room, text, sizeBytes, isUnderLoad, alphabet = this.#options.alphabet } = operation;
        const messageId = `${node}-${this.#numberOf(operation)}`;
        if (operation.name !== undefined) this.#named.set(`${test} ${operation.name}`, { room, messageId });
        // Derive the body from the test's name and not from its position, so that it is the same in every run with this
        // test.
        const series = `${test} ${node} ${sizeBytes} ${alphabet} `;
        const nth = this.#count(series);
        const key = test === undefined ? messageId : `${series}${nth}`;
        const number = bodyCycleOf(alphabet) > 0 ? nth : hashText(key);
        const body = sizeBytes === undefined ? text : messageBody(number, sizeBytes, alphabet);
        return { kind: 'broadcast', room, message: makeMessage(messageId, body), ...(isUnderLoad && { isUnderLoad }) };
      }
      case 'join':
      case 'leave':
      case 'kick':
        return { ...operation, request: this.#nextRequest(node, operation.kind) };
      case 'edit':
      case 'delete': {
        const message = this.#named.get(`${test} ${operation.name}`);
        if (message === undefined) return undefined;
        const request = this.#nextRequest(node, operation.kind);
        const change = { ...message, request };
        if (operation.kind === 'delete') return { kind: 'delete', ...change };
        return { kind: 'edit', ...change, text: `${change.messageId} ${request} ${operation.text}`.trimEnd() };
      }
      case 'read':
        return { ...operation, read: this.#options.firstRead + this.#count('read') - 1 };
      default:
        return operation;
    }
  }

  /** A message that is sent again takes a new number. */
  #numberOf({ number }: PlannedBroadcasts): number {
    if (number === undefined || this.#usedNumbers.has(number)) return this.#options.numbers.reserve();
    this.#usedNumbers.add(number);
    return number;
  }

  #nextRequest(node: string, kind: Operation['kind']): string {
    return `${node}-${kind}-${this.#options.firstRequest + this.#count('request') - 1}`;
  }

  #count(key: string): number {
    const nth = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, nth);
    return nth;
  }
}

/** Whether the action takes a number from the sequence of requests. */
export function isRequest({ operation }: ScheduledOperation): boolean {
  return ['join', 'leave', 'kick', 'edit', 'delete'].includes(operation.kind);
}

/**
 * Expands each series of messages into single entries, sorted by time. Delays given in round trips are added to `atUs`,
 * at `tripUs` each.
 */
export function timetableOf(entries: readonly PlannedOperation[], tripUs = 0): readonly PlannedOperation[] {
  const singles = entries.flatMap((planned) => {
    const { atUs, trips = 0, operation } = planned;
    const { count = 1, everyUs = 0, everyTrips = 0 } = operation.kind === 'broadcast' ? operation : {};
    return Array.from({ length: count }, (_, nth) => ({
      ...planned,
      operation: nthOf(operation, nth),
      atUs: atUs + nth * everyUs + Math.ceil((trips + nth * everyTrips) * tripUs),
    }));
  });
  return singles.sort((one, other) => one.atUs - other.atUs);
}

/** `nth` counts from 0. */
function nthOf(operation: PlannedOperation['operation'], nth: number): PlannedOperation['operation'] {
  if (operation.kind !== 'broadcast' || operation.number === undefined) return operation;
  return { ...operation, number: operation.number + nth };
}
