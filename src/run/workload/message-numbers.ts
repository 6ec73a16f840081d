/**
 * A message's id is its sender and a number: `c3-17`. All senders of a run share one sequence of numbers:
 *
 * 1. The numbers that the actions of the case have reserved.
 * 2. The generated broadcasts, and then those that the adversary may send.
 * 3. The messages that only the run creates: the retries of a script, and probe messages.
 */

import { assert } from '../../base/assert.ts';

/** The parts of a case that reserve numbers. */
interface Reservations {
  readonly lastMessageNumber: number;
  readonly workload: { readonly broadcasts: number };
  readonly adversary: { readonly broadcasts: number };
}

export class MessageNumbers {
  readonly #lastOfActions: number;
  readonly #lastGenerated: number;
  #last: number;

  constructor({ lastMessageNumber, workload, adversary }: Reservations) {
    this.#lastOfActions = lastMessageNumber;
    this.#lastGenerated = lastMessageNumber + workload.broadcasts + adversary.broadcasts;
    this.#last = this.#lastGenerated;
  }

  /** The last number that is reserved so far. */
  get last(): number {
    return this.#last;
  }

  /** `nth` counts from 1, and the broadcasts of the adversary continue the count. */
  ofGenerated(nth: number): number {
    const number = this.#lastOfActions + nth;
    assert(nth >= 1 && number <= this.#lastGenerated, 'a generated message has one of the numbers reserved for it');
    return number;
  }

  /** Reserves the next `count` numbers, and returns the first. */
  reserve(count = 1): number {
    const first = this.#last + 1;
    this.#last += count;
    return first;
  }
}
