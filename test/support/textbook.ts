/**
 * What the literature says about the textbook protocols. CGR is Cachin, Guerraoui and Rodrigues (2011), DSU is Défago,
 * Schiper and Urbán (2004), and HT is Hadzilacos and Toueg (1994). `set` changes the protocol's own model and claims.
 */
import type { Claim } from '../../src/judge/claims.ts';

export const textbookProtocols = [
  'best-effort',
  'eager-reliable',
  'uniform-reliable',
  'causal',
  'fixed-sequencer',
  'skeen',
  'chain-replication',
  'viewstamped-replication',
  'zab',
];

const fairLoss = 'model.links=fair-loss';
const oneCrash = 'model.failures=crash-stop model.faulty=1';

export const counterexamples: readonly (readonly [protocol: string, set: string, violates: Claim])[] = [
  // CGR 3.2: nothing is promised if the sender crashes, and all else comes from perfect links.
  ['best-effort', `${oneCrash} guarantees.uniform=false`, 'reliable'],
  ['best-effort', fairLoss, 'reliable'],
  ['best-effort', fairLoss, 'exactly-once'],
  ['best-effort', 'guarantees.order=per-sender', 'per-sender'],
  // A reply takes another link than its question.
  ['best-effort', 'model.links=fifo guarantees.order=causal', 'causal'],
  // CGR 3.4: a peer delivers, and crashes before its relay arrives.
  ['eager-reliable', 'guarantees.uniform=true', 'uniform'],
  ['eager-reliable', 'guarantees.order=per-sender', 'per-sender'],
  ['eager-reliable', fairLoss, 'reliable'],
  // CGR 3.4.3: it needs a correct majority. CGR 3.7: restarts need a log.
  ['uniform-reliable', 'model.faulty=all', 'reliable'],
  ['uniform-reliable', 'model.failures=crash-recovery guarantees.persisted=true', 'reliable'],
  ['uniform-reliable', 'guarantees.order=per-sender', 'per-sender'],
  ['uniform-reliable', fairLoss, 'reliable'],
  // CGR 6.1: causal order leaves concurrent messages unordered.
  ['causal', 'guarantees.order=[causal,total]', 'total'],
  ['causal', 'guarantees.order=[causal,real-time]', 'real-time'],
  ['causal', 'guarantees.uniform=true', 'uniform'],
  ['causal', fairLoss, 'reliable'],
  // DSU 4: these simple forms tolerate no failure, and total order does not imply FIFO order.
  ['fixed-sequencer', 'model.links=reliable', 'per-sender'],
  ['fixed-sequencer', oneCrash, 'reliable'],
  ['skeen', 'guarantees.order=[total,per-sender]', 'per-sender'],
  ['skeen', oneCrash, 'reliable'],
  ['skeen', fairLoss, 'reliable'],
  // Van Renesse and Schneider, 3: servers are fail-stop, so their crashes are detected, and links are FIFO.
  ['chain-replication', 'model.detector=none', 'reliable'],
  ['chain-replication', 'model.links=reliable', 'per-sender'],
  // Liskov and Cowling, 2.2 and 4.3: at most f of 2f + 1 replicas may be down or recovering.
  ['viewstamped-replication', 'model.faulty=all', 'reliable'],
  // Junqueira, Reed and Serafini: progress needs a quorum that is up for long enough.
  ['zab', 'model.failures=crash-stop', 'reliable'],
];

/** Other models and claims under which a protocol is correct. */
export const theorems: readonly (readonly [protocol: string, set: string])[] = [
  ['best-effort', 'model.links=fifo guarantees.order=per-sender'],
  // HT: diffusion over FIFO links is causal.
  ['eager-reliable', 'model.links=fifo guarantees.order=causal'],
  ['fixed-sequencer', 'model.links=reliable guarantees.order=[total,real-time]'],
  ['skeen', 'model.links=fifo guarantees.order=[total,causal,real-time]'],
  ['chain-replication', 'model.links=reliable guarantees.order=[total,real-time]'],
  ['viewstamped-replication', 'model.links=reliable model.failures=crash-stop'],
];
