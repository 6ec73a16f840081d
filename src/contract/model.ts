/**
 * The system model: the assumptions under which a protocol claims its guarantees. The terms are those of Cachin,
 * Guerraoui and Rodrigues, "Reliable and Secure Distributed Programming" (2011), chapter 2. Every model is
 * asynchronous, so packets and processes may be slow. There are no Byzantine nodes.
 */

/** The first value of each key is its default. */
export const modelValues = {
  links: ['fair-loss', 'reliable', 'fifo'],
  failures: ['crash-recovery', 'crash-stop', 'none'],
  detector: ['none', 'perfect'],
} as const;

/** The faults that a system claims to survive. */
export interface Model {
  /**
   * The faults of the network.
   *
   * - `fair-loss`: packets may be lost, duplicated and reordered.
   * - `reliable`: each packet between correct nodes arrives exactly once, so a partition only delays it.
   * - `fifo`: links are reliable, and packets arrive in the order of sending.
   *
   * If a sender crashes, its packets in flight may still be lost. With `fifo`, only its last packets on each link may
   * be lost.
   */
  readonly links: (typeof modelValues.links)[number];
  /**
   * `crash-recovery`: a crashed node restarts with its disk. `crash-stop`: it never returns. `none`: no node crashes.
   */
  readonly failures: (typeof modelValues.failures)[number];
  /**
   * The failure detector. `perfect` needs `crash-stop`: it reports each crash to the `crashed` handlers of the other
   * processes, and never reports a running node. A real cluster has no such detector.
   */
  readonly detector: (typeof modelValues.detector)[number];
  /**
   * The number of servers and peers that may be down at the same time. `minority` means less than half of each of these
   * groups: the replicas of a shard, the other servers, all peers, and the peers of a room. If the protocol reports
   * `recoveryEnded`, a restarted node counts as down until it makes that report.
   */
  readonly faulty: 'all' | 'minority' | number;
  /**
   * The number of replicas of a shard that may be lost permanently, with their disks. A number is the limit for the
   * whole run. `minority` allows any number, as long as more than half of the current voters remain, and at least half
   * of the voters remain with undamaged data. If the protocol has no `diskReader`, all replicas count as voters. A
   * fixed leader must never be lost.
   */
  readonly lost: 'minority' | number;
  /**
   * The number of a shard's current voters whose stored data may be corrupted. No model covers a sync that falsely
   * reports success, or bit rot in the data that was synced last.
   */
  readonly damaged: number;
}

export const defaultModel: Model = {
  links: 'fair-loss',
  failures: 'crash-recovery',
  detector: 'none',
  faulty: 'all',
  lost: 0,
  damaged: 0,
};

export const missingDetector =
  "has a `crashed` handler that nothing calls; state `model: { failures: 'crash-stop', detector: 'perfect' }`, or remove the handler";
