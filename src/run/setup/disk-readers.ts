/** Wraps and verifies a protocol's disk readers: the user code that parses a node's durable files for the checker. */

import { defined } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import type {
  ContractViolation,
  DiskReader,
  DurableMessage,
  LogSlot,
  MessageId,
  NodeId,
  RoomId,
} from '../../contract/index.ts';
import { callSite, describeThrown, type Simulator, underOneWatchdog } from '../../simulator/index.ts';
import { callUserCode, type Layout, UserCodeError } from './layout.ts';

/**
 * Protects a run from a user's disk reader. If the reader throws, that is reported as a contract violation, and the
 * disk counts as empty.
 */
export class SafeDiskReader implements DiskReader {
  #reader: DiskReader;
  readonly #onContractViolation: (violation: ContractViolation) => void;
  readonly #isReplica: (node: NodeId) => boolean;

  constructor(
    reader: DiskReader,
    onContractViolation: (violation: ContractViolation) => void,
    isReplica: (node: NodeId) => boolean = () => true,
  ) {
    this.#reader = reader;
    this.#isReplica = isReplica;
    this.#onContractViolation = onContractViolation;
  }

  /** From now on, a new reader answers. It first gets the durable `files`. */
  replace(create: () => DiskReader | undefined, files: Iterable<readonly [string, Uint8Array]>): void {
    const reader = this.#answerOr(undefined, create);
    // `checkDiskReaders` reports a reader that no longer exists.
    if (reader === undefined) return;
    this.#reader = reader;
    this.readAll(files);
  }

  readAll(files: Iterable<readonly [string, Uint8Array]>): void {
    for (const [file, bytes] of files) this.changed(file, 0, bytes.length, bytes);
  }

  changed(file: string, from: number, to: number, bytes: Uint8Array): void {
    this.#answerOr(undefined, () => this.#reader.changed(file, from, to, bytes));
  }

  removed(file: string): void {
    this.#answerOr(undefined, () => this.#reader.removed(file));
  }

  head(): LogSlot | undefined {
    return this.#answerOr(undefined, () => this.#reader.head());
  }

  holds(slot: LogSlot): boolean {
    return this.#answerOr(false, () => this.#reader.holds(slot));
  }

  votersAt(slot: LogSlot): readonly (readonly NodeId[])[] {
    const sets = this.#answerOr([], () => this.#reader.votersAt(slot));
    // A set without a replica could never have a quorum, so each message would seem not to be durable.
    const isSet = (voters: unknown) => Array.isArray(voters) && (voters.length === 0 || voters.some(this.#isReplica));
    if (Array.isArray(sets) && sets.every(isSet)) return sets;
    const expected = 'must return lists of the ids of replicas, such as [[1, 2, 3]]';
    const description = `has a disk reader that returns ${JSON.stringify(sets)} from votersAt(), but ${expected}`;
    this.#onContractViolation({ check: 'misread', description });
    return [];
  }

  slotOf(room: RoomId, messageId: MessageId): LogSlot | undefined {
    return this.#answerOr(undefined, () => this.#reader.slotOf(room, messageId));
  }

  contents(above?: LogSlot): Iterable<DurableMessage> {
    const contents = this.#answerOr([], () => this.#reader.contents(above));
    return Array.isArray(contents) ? contents : this.#safeContents(contents);
  }

  /** A lazy iterator may throw during the iteration, after `contents` has returned. */
  *#safeContents(contents: Iterable<DurableMessage>): Iterable<DurableMessage> {
    try {
      yield* contents;
    } catch (thrown) {
      this.#reportThrown(thrown);
    }
  }

  #answerOr<Answer>(otherwise: Answer, ask: () => Answer): Answer {
    try {
      return ask();
    } catch (thrown) {
      this.#reportThrown(thrown);
      return otherwise;
    }
  }

  #reportThrown(thrown: unknown): void {
    const where = callSite(thrown);
    const description = `throws ${describeThrown(thrown)} in its disk reader`;
    this.#onContractViolation({
      check: 'threw',
      description,
      error: describeThrown(thrown),
      ...(where === undefined ? {} : { where }),
    });
  }
}

export interface DiskReaderCheckOptions {
  readonly layout: Layout;
  readonly simulator: Simulator;
  /** The readers that were notified of every durable change during the run, by node id. */
  readonly diskReaders: readonly (DiskReader | undefined)[];
  /** Every message that a client sent. */
  readonly messages: readonly { readonly room: RoomId; readonly messageId: MessageId }[];
  /** Milliseconds of CPU time for each reader. */
  readonly timeLimitMs: number;
  onContractViolation(node: NodeId, violation: ContractViolation): void;
}

/**
 * Verifies the protocol's disk parsers (`DiskReader`) at the end of a run, and returns whether all are correct:
 *
 * - A parser that was updated after each sync must give the same answers as a new one that reads the final disk.
 * - `holds()` must be true for the log position of every message in `contents()`.
 *
 * The first wrong or missing answer of each parser is reported as `misread`. A mistake that the old and the new parser
 * share is not found here, but may show as a violation of the guarantee `persisted`.
 */
export function checkDiskReaders(options: DiskReaderCheckOptions): boolean {
  let areCorrect = true;
  const { layout, simulator, diskReaders, messages, timeLimitMs } = options;
  const check = (id: NodeId) => {
    const incremental = defined(diskReaders[id], 'a disk reader');
    const { name } = simulator.node(id);
    const report = (violation: ContractViolation) => {
      areCorrect = false;
      options.onContractViolation(id, { ...violation, description: `${name} ${violation.description}` });
    };
    try {
      const { value, contractViolations } = callUserCode(() => {
        const made = (simulator.nodeControl.isUpgraded(id) ? layout.nextVersion : layout)?.newDiskReader?.(id);
        if (made === undefined) return 'exists at the start of the run, but not at its end';
        const rebuilt = new SafeDiskReader(made, report);
        rebuilt.readAll(simulator.node(id).disk.durable());
        return firstMismatch(incremental, rebuilt, messages);
      }, timeLimitMs);
      for (const violation of contractViolations) report(violation);
      if (value !== undefined) report({ check: 'misread', description: `has a disk reader that ${value}` });
    } catch (error) {
      if (!(error instanceof UserCodeError)) throw error;
      report({
        check: 'misread',
        description: `has a disk reader that fails at the end of the run: ${error.message}`,
      });
    }
  };
  // Skip a wiped disk, because its reader keeps the answers from before the wipe.
  const isReadable = (id: NodeId) => diskReaders[id] !== undefined && !simulator.node(id).disk.isWiped;
  const ids = [...diskReaders.keys()].filter(isReadable);
  let checked = 0;
  const checkBatch = (isOver: () => boolean) => {
    do check(itemAt(ids, checked++));
    while (checked < ids.length && !isOver());
  };
  while (checked < ids.length) underOneWatchdog(checkBatch, timeLimitMs);
  return areCorrect;
}

/** The first difference between the two readers, or contradiction within one. */
function firstMismatch(
  incremental: DiskReader,
  rebuilt: DiskReader,
  messages: DiskReaderCheckOptions['messages'],
): string | undefined {
  const head = incremental.head();
  const rebuiltHead = rebuilt.head();
  if (!isSameSlot(head, rebuiltHead)) return describeMismatch('its head', slotText(head), slotText(rebuiltHead));

  const held = new Map<RoomId, Set<MessageId>>();
  const rebuiltContents = rebuilt.contents()[Symbol.iterator]();
  let nth = 0;
  for (const durable of incremental.contents()) {
    const next: DurableMessage | undefined = rebuiltContents.next().value;
    nth++;
    if (!isSameMessage(durable, next))
      return describeMismatch(`message ${nth}`, durableText(durable), durableText(next));
    const { room, messageId, slot } = durable;
    held.getOrInsertComputed(room, () => new Set()).add(messageId);
    if (!incremental.holds(slot) || !rebuilt.holds(slot))
      return `lists ${messageId} at ${slotText(slot)} in contents(), but returns false from holds() for that slot`;
    const voters = incremental.votersAt(slot);
    const rebuiltVoters = rebuilt.votersAt(slot);
    if (!areSameSets(voters, rebuiltVoters)) {
      return describeMismatch(`the voter set at ${slotText(slot)}`, votersText(voters), votersText(rebuiltVoters));
    }
  }
  const extra: DurableMessage | undefined = rebuiltContents.next().value;
  if (extra !== undefined) return describeMismatch(`message ${nth + 1}`, durableText(undefined), durableText(extra));

  for (const { room, messageId } of messages) {
    const slot = incremental.slotOf(room, messageId);
    const rebuiltSlot = rebuilt.slotOf(room, messageId);
    if (!isSameSlot(slot, rebuiltSlot))
      return describeMismatch(`the slot of ${messageId}`, slotText(slot), slotText(rebuiltSlot));
    const isHeld = held.get(room)?.has(messageId) ?? false;
    if (isHeld !== (slot !== undefined)) {
      return isHeld
        ? `lists ${messageId} in contents(), but returns no slot for it from slotOf()`
        : `returns ${slotText(slot)} from slotOf() for ${messageId}, but does not list it in contents()`;
    }
  }
  return undefined;
}

function describeMismatch(what: string, ofIncremental: string, ofRebuilt: string): string {
  return `says that ${what} is ${ofIncremental} when updated after each sync, but ${ofRebuilt} when given the whole disk at once`;
}

function isSameMessage(a: DurableMessage, b: DurableMessage | undefined): boolean {
  return a.room === b?.room && a.messageId === b.messageId && a.digest === b.digest && isSameSlot(a.slot, b.slot);
}

function isSameSlot(a: LogSlot | undefined, b: LogSlot | undefined): boolean {
  return a?.index === b?.index && a?.epoch === b?.epoch && a?.log === b?.log;
}

function areSameSets(a: readonly (readonly NodeId[])[], b: readonly (readonly NodeId[])[]): boolean {
  if (a === b) return true;
  return a.length === b.length && a.every((set, index) => isSameSet(set, b[index] as readonly NodeId[]));
}

function isSameSet(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((voter) => b.includes(voter)) && b.every((voter) => a.includes(voter));
}

function slotText(slot: LogSlot | undefined): string {
  return slot === undefined ? 'none' : `${slot.log} ${slot.epoch}/${slot.index}`;
}

function durableText(durable: DurableMessage | undefined): string {
  if (durable === undefined) return 'none';
  const { room, messageId, slot, digest } = durable;
  return `${messageId} in ${room} at ${slotText(slot)} with digest ${digest}`;
}

function votersText(sets: readonly (readonly NodeId[])[]): string {
  return sets.map((set) => set.join('+')).join(' and ');
}
