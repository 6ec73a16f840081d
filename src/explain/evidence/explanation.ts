/** The evidence of one run, and the answer that it gives for one finding. */
import type { Trace } from '../../run/trace.ts';
import { Reconnects } from './connections.ts';
import { Disks, type StoredFile } from './disks.ts';
import { Trails } from './trails.ts';

/** Each part costs a pass over the trace, and is built only if a finding needs it. */
export class Evidence {
  readonly trace: Trace;
  readonly #eventCount: number;
  readonly #files: Iterable<StoredFile>;
  #reconnects: Reconnects | undefined;
  #disks: Disks | undefined;

  /** `eventCount` and `files` are those at the end of the run. */
  constructor(trace: Trace, eventCount: number, files: Iterable<StoredFile>) {
    this.trace = trace;
    this.#eventCount = eventCount;
    this.#files = files;
  }

  get trails(): Trails {
    return Trails.of(this.trace);
  }

  get reconnects(): Reconnects {
    this.#reconnects ??= new Reconnects(this.trails);
    return this.#reconnects;
  }

  get disks(): Disks {
    this.#disks ??= new Disks(this.trails, this.#files, this.#eventCount <= this.trace.lastEvent);
    return this.#disks;
  }
}

export interface Explanation {
  /** The checker's description, with the facts of the trace. It may cost a pass over the trace. */
  describe?(): string;
}

export function withFacts(description: string, ...facts: readonly (string | undefined)[]): string {
  return [description, ...facts.filter((fact) => fact !== undefined)].join('; ');
}
