/**
 * Keeps a smaller run close to the failing one. The ids of decisions and events contain counts, as in
 * `send server>db data #7 latency`. Without an earlier message, the 7th packet is another one, so all later packets get
 * other latencies, and a race disappears. An aligned run matches ids by series and virtual time instead. DEMi also
 * replays by similarity (Scott et al., "Minimizing faulty executions of distributed systems", NSDI 2016).
 */
import { getOrCreate } from '../../base/maps.ts';

interface Occurrence {
  readonly id: string;
  readonly atUs: number;
}

/** The decisions and events of a run by their series, each list in order of time. */
export type Occurrences = ReadonlyMap<string, readonly Occurrence[]>;

/** A match may be this much further away than the previous match of its series. */
const slackUs = 5_000;

export class Alignment {
  /** Those of this run so far. */
  readonly occurrences = new Map<string, Occurrence[]>();
  readonly #reference: Occurrences | undefined;
  readonly #translations = new Map<string, string>();
  /** By series, the index in the reference of the first occurrence that can still be matched. */
  readonly #cursors = new Map<string, number>();

  /** Without a `reference`, every id stays as it is. */
  constructor(reference: Occurrences | undefined) {
    this.#reference = reference;
  }

  /** The id of the matching occurrence in the reference run. Empty if there is none. */
  readonly translateAt = (id: string, series: string, atUs: number): string => {
    return getOrCreate(this.#translations, id, () => {
      getOrCreate(this.occurrences, series, () => []).push({ id, atUs });
      return this.#reference === undefined ? id : this.#match(series, this.#reference.get(series) ?? [], atUs);
    });
  };

  /** Takes the occurrence that is nearest in time. Matches keep their order, and none is used twice. */
  #match(series: string, occurrences: readonly Occurrence[], atUs: number): string {
    const distanceUs = (index: number) => Math.abs((occurrences[index]?.atUs ?? Number.POSITIVE_INFINITY) - atUs);
    let nearest = this.#cursors.get(series) ?? 0;
    const previousUs = distanceUs(nearest - 1);
    for (let index = nearest + 1; index < occurrences.length && distanceUs(index) <= distanceUs(nearest); index++)
      if (distanceUs(index) < distanceUs(nearest)) nearest = index;
    const match = occurrences[nearest];
    // An extra occurrence in this run must not use up one that lies far ahead.
    if (match === undefined || distanceUs(nearest) > previousUs + slackUs) return '';
    this.#cursors.set(series, nearest + 1);
    return match.id;
  }
}
