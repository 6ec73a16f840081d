/** Links the violations of a run to their root causes, and merges violations that have the same deduplication key. */

import { defined } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import { idOfKey } from '../contract/finding-key.ts';
import { isLivenessKind } from '../contract/guarantees.ts';
import type { MessageId, Violation } from '../contract/index.ts';
import type { MessageFindings } from './messages/findings.ts';

export interface RunFindings extends Omit<MessageFindings, 'violations'> {
  readonly violations: readonly Violation[];
  /** The number of messages that `StoredFirst` had to check, but could not. */
  readonly uncheckedDurability: number;
}

/**
 * Classifies a violation for root-cause analysis.
 * - `safety`: breaks an invariant about logs and disks. One wrong entry shifts all later positions, so only the first
 *   such violation is a root cause.
 * - `symptom`: usually a side effect of another violation, such as an unanswered request.
 * - `own`: any other violation, such as an API contract violation or two leaders.
 */
export type Origin = 'safety' | 'symptom' | 'own';

/** How many violations of one check are kept. */
const maxPerCheck = 16;

interface Entry {
  readonly violation: Violation;
  readonly origin: Origin;
}

/**
 * The violations that do not come from the message checker, in order. Capped, because a long run may have very many.
 */
export class ViolationLog {
  readonly #entries: Entry[] = [];
  /**
   * For each check and finding key: an id for each stored violation, to drop repetitions, and the ids of all messages that violated the
   * check, including those whose violations were not stored.
   */
  readonly #seen = new Map<string, { readonly keys: Set<string>; readonly messages: Set<MessageId> }>();

  get all(): readonly Violation[] {
    return this.#entries.map(({ violation }) => violation);
  }

  /** Stores a violation, unless it repeats a stored one or its check already has `maxPerCheck` violations. */
  add(violation: Violation, origin: Origin): void {
    const { room, position, messageId, nodes } = violation;
    const { keys, messages } = this.#seenOf(violation);
    if (messageId !== undefined) messages.add(messageId);
    const key = `${room} ${position ?? messageId} ${nodes[0]}`;
    if (keys.size === maxPerCheck || keys.has(key)) return;
    keys.add(key);
    this.#entries.push({ violation, origin });
  }

  /**
   * Returns the stored violations together with those of the message checker (`ofMessages`). Sets `causedBy` on each
   * violation that is a consequence of another. `isFatal` says whether a violation halts the system, and so explains
   * later stalls.
   */
  linkedWith(ofMessages: readonly Violation[], isFatal: (own: Violation) => boolean): readonly Violation[] {
    const own = this.#of('own');
    const fatal = own.filter(isFatal);
    const [root, ...laterSafety] = this.#firstOfEachCheck('safety');
    const rootMessages = new Set(root?.affectedMessageIds);
    const link = (violation: Violation): Violation => {
      const { causedBy, affectedMessageIds, kind } = violation;
      if (causedBy !== undefined) return violation;
      const isStall = isLivenessKind(kind);
      const halt = isStall ? fatal.find((each) => byTimestamp(each, violation) <= 0) : undefined;
      if (halt !== undefined) return asConsequence(violation, halt, halt.property === 'contract');
      const isSameMessage = affectedMessageIds?.every((id) => rootMessages.has(id)) === true;
      const follows = root !== undefined && (isSameMessage || explains(root, violation));
      return follows ? asConsequence(violation, root, isSameMessage && root.kind === kind) : violation;
    };
    const all = [...(root === undefined ? [] : [root]), ...own, ...[...laterSafety, ...ofMessages].map(link)];
    const symptoms = this.#firstOfEachCheck('symptom').map(link);
    const [first] = [...all.toSorted(byTimestamp), ...symptoms].filter(({ causedBy }) => causedBy === undefined);
    const linkSymptom = (symptom: Violation) =>
      symptom === first || symptom.causedBy ? symptom : asConsequence(symptom, defined(first, 'a cause'), false);
    return [...all, ...symptoms.map(linkSymptom)];
  }

  #of(wanted: Origin): readonly Violation[] {
    return this.#entries.flatMap(({ violation, origin }) => (origin === wanted ? [violation] : []));
  }

  #firstOfEachCheck(origin: Origin): readonly Violation[] {
    return mergeViolations(this.#of(origin)).map((first) => this.#withAffected(first));
  }

  /** Returns the violation with `affectedMessageIds` set to all messages that violated the same check. */
  #withAffected(violation: Violation): Violation {
    if (violation.messageId === undefined) return violation;
    return { ...violation, affectedMessageIds: [...this.#seenOf(violation).messages] };
  }

  #seenOf({ property, check, key }: Violation) {
    return this.#seen.getOrInsertComputed(`${property}/${check} ${idOfKey(key)}`, () => ({
      keys: new Set<string>(),
      messages: new Set<MessageId>(),
    }));
  }
}

export function asConsequence<Found extends Violation>(
  violation: Found,
  { key }: Violation,
  isCertain: boolean,
): Found {
  return { ...violation, causedBy: { key, isCertain } };
}

/** Only the findings of a simulated run have these. */
interface Circumstances {
  readonly test?: string | null;
  readonly faults?: readonly string[];
}

/**
 * Merges the violations that have the same key, check, root cause, test and fault classes. The first violation of each
 * group is kept, and lists the messages of the whole group. The result has the root causes first and then the
 * consequences, each in event order.
 */
export function mergeViolations<Found extends Violation & Circumstances>(
  violations: readonly Found[],
  firstOf = (group: readonly Found[]) => itemAt(group, 0),
): readonly Found[] {
  const groups = new Map<string, Found[]>();
  for (const violation of violations) {
    const { key, property, check, test, faults, causedBy } = violation;
    const cause = causedBy && `${idOfKey(causedBy.key)} ${causedBy.isCertain}`;
    groups
      .getOrInsertComputed(`${idOfKey(key)} ${property}/${check} ${cause} ${test} ${faults}`, () => [])
      .push(violation);
  }
  const merged = Array.from(groups.values(), (group) => {
    const first = firstOf(group);
    const ids = group.flatMap(({ messageId, affectedMessageIds }) => affectedMessageIds ?? messageId ?? []);
    return ids.length === 0 ? first : { ...first, affectedMessageIds: [...new Set(ids)] };
  });
  return merged.sort((one, other) => consequencesLast(one, other) || byTimestamp(one, other));
}

export function consequencesLast(one: Violation, other: Violation): number {
  return Number(one.causedBy !== undefined) - Number(other.causedBy !== undefined);
}

/** A broken invariant is the likely cause of all later violations, and of earlier violations of the same kind. */
function explains(root: Violation, violation: Violation): boolean {
  return byTimestamp(root, violation) <= 0 || root.kind === violation.kind;
}

/** Breaks ties by time, because a deadline expires between events, and its violation reuses the last event number. */
export function byTimestamp(a: Violation, b: Violation): number {
  return a.event - b.event || a.atUs - b.atUs;
}
