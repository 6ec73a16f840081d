/**
 * The system model: the assumptions under which a protocol claims its guarantees. The terms are those of Cachin,
 * Guerraoui and Rodrigues, "Reliable and Secure Distributed Programming" (2011), sections 2.2 and 2.4. Every model is
 * asynchronous, so packets and processes may be slow. There are no failure detectors and no Byzantine nodes.
 */

/** The first value of each key is its default. */
export const modelValues = {
  links: ['fair-loss', 'reliable', 'fifo'],
  failures: ['crash-recovery', 'crash-stop', 'none'],
} as const;

/** The faults that a system claims to survive. */
export interface Model {
  /**
   * `fair-loss`: packets are lost, duplicated and reordered. `reliable`: between correct nodes each packet arrives
   * once, so a partition only delays it. `fifo`: also in order. A crashed sender's packets in flight may be lost; under
   * `fifo`, only its last ones on each link.
   */
  readonly links: (typeof modelValues.links)[number];
  /** `crash-recovery`: a crashed node restarts with its disk. `crash-stop`: it never returns. `none`: no node crashes. */
  readonly failures: (typeof modelValues.failures)[number];
  /**
   * How many servers and peers may be down at once. `minority` is less than half of each shard's replicas, of the other
   * servers, and of the peers, also within each room.
   * If the protocol reports `recoveryEnded`, a restarted node counts until that report.
   */
  readonly faulty: 'all' | 'minority' | number;
  /**
   * How many replicas of a shard may be permanently lost with their disks: a number for the whole run, or `minority`:
   * any, as long as more than half of the current voters remain, and at least half remain without damage. Without a
   * disk reader all replicas count as voters. A fixed leader must never be lost.
   */
  readonly lost: 'minority' | number;
  /**
   * On how many of a shard's current voters stored data may be corrupted. Syncs that falsely report success, and bit
   * rot in the last synced data, are outside every model.
   */
  readonly damaged: number;
}

export const defaultModel: Model = {
  links: 'fair-loss',
  failures: 'crash-recovery',
  faulty: 'all',
  lost: 0,
  damaged: 0,
};
