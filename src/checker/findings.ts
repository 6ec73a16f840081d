/** Turns the violations of a run into its findings: one for each root cause, without follow-up errors. */

import { getOrCreate } from '../base/maps.ts';
import type { MessageId, Violation } from '../contract/index.ts';
import type { MessageFindings } from './messages/findings.ts';

export interface RunFindings extends Omit<MessageFindings, 'findings'> {
  readonly violations: readonly Violation[];
}

/**
 * `safety`: an invariant about logs and disks. One wrong entry shifts all later positions, so only the first of these is
 * a root cause. `symptom`: something that most other violations also cause, such as an unanswered request. `own`: any
 * other, such as a contract violation or two leaders.
 */
export type Origin = 'safety' | 'symptom' | 'own';

/** How many violations of one check are kept. */
const maxPerCheck = 16;

interface Entry {
  readonly violation: Violation;
  readonly origin: Origin;
}

/** The violations that the message checker does not report, in order. A run that goes on may have very many. */
export class ViolationLog {
  readonly #entries: Entry[] = [];
  /** By check: the keys of the violations that are kept, and the messages of all. */
  readonly #seen = new Map<string, { readonly keys: Set<string>; readonly messages: Set<MessageId> }>();

  get all(): readonly Violation[] {
    return this.#entries.map(({ violation }) => violation);
  }

  /** Drops repetitions, and violations of a check that already has the maximum. */
  add(violation: Violation, origin: Origin): void {
    const { room, position, messageId, nodes } = violation;
    const { keys, messages } = this.#seenOf(violation);
    if (messageId !== undefined) messages.add(messageId);
    const key = `${room} ${position ?? messageId} ${nodes[0]}`;
    if (keys.size === maxPerCheck || keys.has(key)) return;
    keys.add(key);
    this.#entries.push({ violation, origin });
  }

  /** In order of events. The first finding lists the properties of the violations that are left out. */
  findingsWith(
    ofMessages: readonly Violation[],
    explainsStalls: (own: Violation) => boolean = () => true,
  ): readonly Violation[] {
    const of = (wanted: Origin) =>
      this.#entries.flatMap(({ violation, origin }) => (origin === wanted ? [violation] : []));
    const firstOf = (origin: Origin) =>
      of(origin)
        .slice(0, 1)
        .map((first) => this.#withAffected(first));
    const own = of('own');
    const causesOfStalls = own.filter(explainsStalls);
    const safety = firstOf('safety');
    const isStalled = ({ kind }: Violation) => kind === 'stuck' || kind === 'late';
    const isRootCause = (finding: Violation) =>
      !safety.some((root) => explains(root, finding)) &&
      !(isStalled(finding) && causesOfStalls.some((each) => byMoment(each, finding) <= 0));
    const causes = [...safety, ...own, ...ofMessages.filter(isRootCause)].sort(byMoment);
    const [first, ...others] = causes.length > 0 ? causes : firstOf('symptom');
    if (first === undefined) return [];
    const consequences = new Set([...this.all, ...ofMessages].map(({ property }) => property));
    for (const { property } of [first, ...others]) consequences.delete(property);
    return [consequences.size === 0 ? first : { ...first, consequences: [...consequences] }, ...others];
  }

  /** Adds the other messages that violate the same check. */
  #withAffected(violation: Violation): Violation {
    if (violation.messageId === undefined) return violation;
    return { ...violation, affectedMessageIds: [...this.#seenOf(violation).messages] };
  }

  #seenOf({ property, check }: Violation) {
    return getOrCreate(this.#seen, `${property}/${check}`, () => ({
      keys: new Set<string>(),
      messages: new Set<MessageId>(),
    }));
  }
}

/** A broken invariant explains all that follows it, and earlier signs of the same mistake. */
function explains(root: Violation, finding: Violation): boolean {
  const isSameMessage = root.messageId !== undefined && finding.affectedMessageIds?.includes(root.messageId) === true;
  const isSameMistake = root.kind === finding.kind || isSameMessage;
  return byMoment(root, finding) <= 0 || isSameMistake;
}

/** Also compares times: a deadline expires between events, so its violation shares the number of an event. */
function byMoment(a: Violation, b: Violation): number {
  return a.event - b.event || a.atUs - b.atUs;
}
