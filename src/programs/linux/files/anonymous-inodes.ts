/** Assigns inode numbers to pipes and sockets, when a program first asks for one. */
import type { OpenDescription } from '../descriptors/description.ts';

export class AnonymousInodes {
  readonly #numbers = new WeakMap<OpenDescription, number>();
  #count = 0;

  numberOf(description: OpenDescription): number {
    if (!this.#numbers.has(description)) this.#numbers.set(description, ++this.#count);
    return this.#numbers.get(description)!;
  }
}
