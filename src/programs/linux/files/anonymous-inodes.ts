/** Assigns inode numbers to pipes and sockets, when a program first asks for one. */
import type { OpenDescription } from '../descriptors/description.ts';

export class AnonymousInodes {
  readonly #numbers = new WeakMap<OpenDescription, number>();
  #count = 0;

  numberOf(description: OpenDescription): number {
    return this.#numbers.getOrInsertComputed(description, () => ++this.#count);
  }
}
