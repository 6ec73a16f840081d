/**
 * Decides whether a program has ended of a refusal. An uncaught error shows that by itself. A printed error is
 * ambiguous, because a program may print it and exit, or print it and carry on:
 *
 * 1. A server catches the ENOENT of `git describe`, and prints it.
 * 2. It listens, or gets a request. So it has survived this refusal.
 * 3. It exits silently with code 1. That is a crash, although its last line is still the refusal's.
 */
import type { Refusal } from './guest.ts';

export class Refusals {
  /** Those of the current process by their description, the latest last. */
  readonly #ofProcess = new Map<string, Refusal>();
  /** Descriptions, since the process last took on work. */
  readonly #printed = new Set<string>();
  /** Descriptions. A restarted process runs the same code, so they outlast a process. */
  readonly #survived = new Set<string>();

  processStarted(): void {
    this.#ofProcess.clear();
    this.#printed.clear();
  }

  add(refusal: Refusal): void {
    this.#ofProcess.delete(refusal.description);
    this.#ofProcess.set(refusal.description, refusal);
  }

  printed(text: string): void {
    const refusal = this.namedIn(text);
    if (refusal !== undefined) this.#printed.add(refusal.description);
  }

  /** The process begins to listen, or gets input. A timer does not count, since it may delay an exit for a logger. */
  tookOnWork(): void {
    if (this.#printed.size === 0) return;
    for (const description of this.#printed) this.#survived.add(description);
    this.#printed.clear();
  }

  /** The latest one, because all commands that need a shell fail with the same text. */
  namedIn(text: string): Refusal | undefined {
    return [...this.#ofProcess.values()].findLast(({ errorText }) => text.includes(errorText));
  }

  /** The refusal in the last words of a process, unless the program has ever survived it. */
  behindLastWords(text: string): Refusal | undefined {
    const refusal = this.namedIn(text);
    return refusal && !this.#survived.has(refusal.description) ? refusal : undefined;
  }
}
