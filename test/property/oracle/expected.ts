/**
 * The answer of a reference, and its comparison with the checker's. Where the rules leave a choice, as between two
 * exemptions that both apply, the reference gives a range.
 */

import type { MessageCounts } from '../../../src/checker/index.ts';
import { type ExemptionReason, exemptionReasons, exemptions } from '../../../src/checker/messages/reasons.ts';
import type { FindingKind, Violation } from '../../../src/contract/index.ts';

export interface Verdict {
  /** Without those that follow from another. */
  readonly findings: readonly Violation[];
  readonly counts: MessageCounts;
}

/** Sets of message ids, by a key. */
class Table extends Map<string, Set<string>> {
  add(key: string, id: string): void {
    this.set(key, new Set([...this.of(key), id]));
  }

  of(key: string): readonly string[] {
    return [...(this.get(key) ?? [])].sort();
  }
}

const tolerated = exemptionReasons.filter((reason) => exemptions[reason].state === 'tolerated');

export class Expected {
  readonly #findings = { certain: new Table(), possible: new Table() };
  readonly #exemptions = { certain: new Table(), possible: new Table() };
  readonly #doubtfulCauses = new Table();

  /** The message has this finding, unless that only follows from one of its findings of the kinds `causes`. */
  add(kind: FindingKind, id: string, ...causes: readonly FindingKind[]): void {
    const isCause = (cause: FindingKind) =>
      this.#findings.certain.of(cause).includes(id) && !this.#doubtfulCauses.of(cause).includes(id);
    if (!causes.some(isCause)) this.allow(kind, id);
    if (!causes.some((cause) => this.#findings.possible.of(cause).includes(id))) this.#findings.certain.add(kind, id);
  }

  /** This finding may or may not count as the cause of the message's other findings. */
  doubtCause(kind: FindingKind, id: string): void {
    this.#doubtfulCauses.add(kind, id);
  }

  allow(kind: FindingKind, id: string): void {
    this.#findings.possible.add(kind, id);
  }

  /** The checker must give one of these reasons. */
  exempt(kind: FindingKind, id: string, reasons: readonly ExemptionReason[]): void {
    this.allowExemptions(kind, id, reasons);
    if (new Set(reasons).size === 1) this.#exemptions.certain.add(`${kind} ${reasons[0]}`, id);
  }

  allowExemptions(kind: FindingKind, id: string, reasons: readonly ExemptionReason[]): void {
    for (const reason of reasons) this.#exemptions.possible.add(`${kind} ${reason}`, id);
  }

  differencesFrom(verdict: Verdict): readonly string[] {
    return [...this.#differencesOfFindings(verdict), ...this.#differencesOfExemptions(verdict)];
  }

  #differencesOfFindings({ findings }: Verdict): readonly string[] {
    const { certain, possible } = this.#findings;
    const found = new Table();
    for (const { kind, affectedMessageIds } of findings) for (const id of affectedMessageIds!) found.add(kind!, id);
    const beyond = (table: Table, bound: Table) =>
      [...table].flatMap(([kind, ids]) => [...ids].flatMap((id) => (bound.get(kind)?.has(id) ? [] : `${kind} ${id}`)));
    // Any message of an inversion may count as the displaced one, but one of them must.
    const lacksInversion = possible.has('out-of-order') && !found.has('out-of-order');
    return [
      ...beyond(found, possible).map((finding) => `false alarm: ${finding}`),
      ...beyond(certain, found).map((finding) => `missed: ${finding}`),
      ...(lacksInversion ? ['missed: out-of-order'] : []),
    ];
  }

  /** The checker gives only the number of messages for each kind and reason. */
  #differencesOfExemptions({ counts }: Verdict): readonly string[] {
    const { certain, possible } = this.#exemptions;
    // The checker also counts the orders that nobody has claimed, which no reference judges.
    const exempted = counts.exempted.filter(({ kind }) => kind !== 'out-of-order');
    const found = new Map(exempted.map(({ kind, reason, count }) => [`${kind} ${reason}`, count]));
    return [...new Set([...found.keys(), ...certain.keys()])].flatMap((key) => {
      const count = found.get(key) ?? 0;
      // A message counts only for its first tolerated reason.
      const [kind] = key.split(' ');
      const rivals = tolerated.map((reason) => `${kind} ${reason}`);
      const outranked = rivals.slice(0, Math.max(0, rivals.indexOf(key))).flatMap((rival) => possible.of(rival));
      const least = certain.of(key).filter((id) => !outranked.includes(id));
      const isInRange = least.length <= count && count <= possible.of(key).length;
      return isInRange ? [] : `${count} exempted as ${key}: at least [${least}], at most [${possible.of(key)}]`;
    });
  }
}
