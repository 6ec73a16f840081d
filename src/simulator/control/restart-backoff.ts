/**
 * The supervisor's backoff for a program that fails right after each start, as in Docker and Kubernetes. Without it a
 * crash loop makes a run slow, because each start costs wall time.
 */
import type { NodeId } from '../../contract/index.ts';

/** A process that runs this long resets the failure count. */
const stableUs = 1_000_000;
const failuresWithoutBackoff = 5;
const maxBackoffUs = 5_000_000;

export class RestartBackoff {
  readonly #startsUs = new Map<NodeId, number>();
  readonly #failures = new Map<NodeId, number>();

  started(id: NodeId, nowUs: number): void {
    this.#startsUs.set(id, nowUs);
  }

  /** Counts the exit, and returns the delay until the next start. */
  exited(id: NodeId, nowUs: number, restartUs: number, hasFailed: boolean): number {
    const isEarly = nowUs - (this.#startsUs.get(id) ?? 0) < stableUs;
    const failures = hasFailed && isEarly ? (this.#failures.get(id) ?? 0) + 1 : 0;
    this.#failures.set(id, failures);
    const doublings = Math.min(Math.max(failures - failuresWithoutBackoff, 0), 30);
    return Math.max(restartUs, Math.min(restartUs * (1 << doublings), maxBackoffUs));
  }
}
