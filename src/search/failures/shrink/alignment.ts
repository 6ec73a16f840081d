/**
 * Keeps the timing of a smaller run close to that of the failing run. The ids of decisions and events contain counters,
 * as in `send server>db data #7 latency`. If an earlier message is removed, #7 is a different packet, so all later
 * packets get other latencies and the race disappears. To avoid this, ids are matched by their series (the id without
 * its counter) and by virtual time. DEMi also replays by similarity (Scott et al., "Minimizing faulty executions of
 * distributed systems", NSDI 2016).
 */

interface Occurrence {
  readonly id: string;
  readonly atUs: number;
}

/** The decisions and events of a run, grouped by series and sorted by time. */
export type Occurrences = ReadonlyMap<string, readonly Occurrence[]>;

/** How much the time offset between two matched occurrences may grow from one match of a series to the next. */
const slackUs = 5_000;

export class Alignment {
  /** The decisions and events of the current run so far. */
  readonly occurrences = new Map<string, Occurrence[]>();
  readonly #reference: Occurrences | undefined;
  readonly #translations = new Map<string, string>();
  /** For each series, the index of the first occurrence in the reference run that can still be matched. */
  readonly #cursors = new Map<string, number>();

  /** `reference` is the earlier run to match against. Without it, ids are not translated. */
  constructor(reference: Occurrences | undefined) {
    this.#reference = reference;
  }

  /** The id of the matching occurrence in the reference run. Empty if there is none. */
  readonly translateAt = (id: string, series: string, atUs: number): string => {
    return this.#translations.getOrInsertComputed(id, () => {
      this.occurrences.getOrInsertComputed(series, () => []).push({ id, atUs });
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
    // An occurrence that exists only in this run must not consume a much later occurrence of the reference run.
    if (match === undefined || distanceUs(nearest) > previousUs + slackUs) return '';
    this.#cursors.set(series, nearest + 1);
    return match.id;
  }
}
