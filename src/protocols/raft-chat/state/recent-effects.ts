/**
 * The newest effects of a shard's log. Replicas keep them for gateways that are slightly behind. Gateways keep them for
 * clients that connect while more effects arrive.
 */
import type { Effect } from './entry.ts';

export class RecentEffects {
  readonly #capacity: number;
  #effects: Effect[] = [];
  /** Invariant: `#effects` has every effect of the entries after `#after`, up to `#through`. */
  #after: number;
  #through: number;

  constructor(capacity: number, through: number) {
    this.#capacity = capacity;
    this.#after = through;
    this.#through = through;
  }

  get through(): number {
    return this.#through;
  }

  /** `effects` are all effects of the entries after the last call's `through`, up to this one. */
  add(through: number, effects: readonly Effect[]): void {
    this.#through = through;
    for (const effect of effects) this.#effects.push(effect);
    // Drops many at once, because each removal copies the rest.
    if (this.#effects.length <= 2 * this.#capacity) return;
    const dropCount = this.#effects.length - this.#capacity;
    this.#after = this.#effects[dropCount - 1]?.index ?? through;
    this.#effects = this.#effects.slice(dropCount);
  }

  /** Effects of the entries after `index`, at most `limit`; undefined if some of them were dropped. */
  effectsAfter(index: number, limit = Number.POSITIVE_INFINITY): readonly Effect[] | undefined {
    if (index < this.#after) return undefined;
    const first = this.#effects.findLastIndex((effect) => effect.index <= index) + 1;
    return this.#effects.slice(first, first + limit);
  }

  /** Forgets everything. The next effects are those of the entry after `through`. */
  resetTo(through: number): void {
    this.#effects = [];
    this.#after = through;
    this.#through = through;
  }
}
