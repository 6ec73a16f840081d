/**
 * The table that orders the plan. Its rows are chosen by hand, and checked with `npm run bugs`: a search does not learn.
 * Kinds that cost little or find much come early. A kind without a row follows by the places of its records.
 */
import type { conditions } from './conditions.ts';
import type { events } from './events.ts';
import type { inTraffic, moments } from './moments.ts';
import type { traffic } from './traffic.ts';

type ConditionName = (typeof conditions)[number]['name'];
type EventName = (typeof events)[number]['name'];
type CauseName = ConditionName | EventName;
type MomentName = Exclude<(typeof moments)[number]['name'], typeof inTraffic.name>;
type SingleName = (typeof traffic)[number]['name'] | CauseName | `${CauseName}-${MomentName}`;
type PairName = `${ConditionName}+${EventName}` | `${EventName}+${ConditionName}`;

export interface Priority {
  readonly kind: SingleName | `${SingleName}+changes` | PairName;
  /**
   * The core has the first so many tests of the kind, all of them, the first for each program, or those at the
   * basic steps of each program (`Step.isBasic`). A row without `core` places its kind among the steps and pairs.
   */
  readonly core?: number | 'all' | 'each-program' | 'basic-steps';
  /** The core chooses only among the tests that hit a program of clients. */
  readonly of?: 'clients';
  /** For races: the core runs one test of the kind so many times, with other random timing. Default: 1. */
  readonly seeds?: number;
  /** The row applies only to a system with pages. */
  readonly needsPages?: true;
}

/** Of two rows for one kind in the core, or after it, the first that applies counts. */
export const priorities: readonly Priority[] = [
  // With pages, the mistakes lie in the client. In each pair, a message is pending when the user acts.
  { kind: 'reloads', core: 'each-program', needsPages: true },
  { kind: 'link-fails-one-way+reloads', core: 1, needsPages: true },
  { kind: 'opens-a-second-tab', core: 'each-program', needsPages: true },
  { kind: 'is-away+changes', core: 1, needsPages: true },
  { kind: 'tab-is-hidden', core: 'each-program', needsPages: true },
  { kind: 'restarts-its-browser+changes', core: 1, needsPages: true },
  { kind: 'link-fails-one-way', core: 'each-program', needsPages: true },
  { kind: 'is-away+opens-a-second-tab', core: 1, needsPages: true },
  { kind: 'has-slow-links+reloads', core: 1, needsPages: true },
  { kind: 'is-down+restarts-its-browser', core: 1, needsPages: true },
  { kind: 'hard-texts', core: 'each-program', needsPages: true },
  { kind: 'all-send-at-once', core: 'each-program', needsPages: true },
  { kind: 'is-away-with-a-backlog', core: 1, needsPages: true },
  { kind: 'is-away+reloads', core: 1, needsPages: true },
  { kind: 'opens-a-second-tab+changes', core: 1, needsPages: true },
  { kind: 'tab-is-hidden+crashes', core: 1, needsPages: true },
  { kind: 'restarts-its-browser', core: 'each-program', needsPages: true },
  { kind: 'reloads-at-each-step', needsPages: true },
  { kind: 'reloads+changes', needsPages: true },
  { kind: 'tab-is-hidden+changes', needsPages: true },
  { kind: 'reloads-twice', needsPages: true },
  { kind: 'link-stalls+opens-a-second-tab', needsPages: true },
  { kind: 'link-fails-one-way+restarts-its-browser', needsPages: true },
  { kind: 'restarts-its-browser-with-a-backlog', needsPages: true },
  { kind: 'reloads-before-a-burst', needsPages: true },
  { kind: 'tab-is-hidden-with-a-backlog', needsPages: true },
  { kind: 'reconnects-in-a-reconnect', needsPages: true },
  { kind: 'tab-is-hidden-for-very-long', needsPages: true },

  // The core.
  { kind: 'all-send-at-once', core: 'each-program', seeds: 3 },
  { kind: 'all-send-at-once+changes', core: 1 },
  { kind: 'is-away+changes', core: 1 },
  { kind: 'kicks', core: 'each-program' },
  { kind: 'hard-texts', core: 'each-program' },
  { kind: 'loses-power', core: 'each-program', seeds: 4 },
  { kind: 'restarts+changes', core: 1 },
  { kind: 'reconnects-before-a-burst+changes', core: 1 },
  { kind: 'loses-power+changes', core: 1 },
  { kind: 'connection-is-reset', core: 'each-program', seeds: 4 },
  { kind: 'reconnects', core: 'each-program' },
  { kind: 'line-breaks', core: 'each-program' },
  { kind: 'reconnects-again-and-again', core: 1 },
  { kind: 'link-is-cut', core: 'each-program' },
  { kind: 'is-down', core: 'each-program' },
  { kind: 'crashes', core: 'each-program' },
  // The first run has the first seed.
  { kind: 'crashes-when-idle', core: 0, seeds: 4 },
  { kind: 'restarts', core: 'each-program' },
  { kind: 'crashes-at-each-step', core: 'basic-steps' },
  // Another client overtakes the one that is held.
  { kind: 'is-paused-at-each-step', core: 'all', of: 'clients' },
  { kind: 'steady-traffic', core: 'each-program' },
  { kind: 'is-away-with-a-backlog', core: 1 },
  { kind: 'is-deployed', core: 'each-program' },
  { kind: 'is-split-off', core: 'each-program' },
  { kind: 'loses-power-on-posix-twice', core: 4 },
  { kind: 'stops-reading-with-megabytes', core: 1 },
  { kind: 'pipelined-sends', core: 'each-program' },
  { kind: 'gaps-around-a-timer', core: 'each-program' },
  { kind: 'reconnects-twice', core: 4 },
  { kind: 'is-down-when-idle', core: 1 },
  { kind: 'reconnects-before-a-burst', core: 1 },
  { kind: 'reconnects-after-a-silence', core: 1 },
  { kind: 'loses-power-twice', core: 1 },
  { kind: 'sync-fails', core: 'each-program' },
  { kind: 'is-away+crashes', core: 1 },
  { kind: 'is-down+is-deployed', core: 1 },
  { kind: 'holds-a-message+restarts', core: 1 },
  { kind: 'steady-traffic+changes', core: 1 },
  { kind: 'reconnects+changes', core: 1 },
  { kind: 'crashes+changes', core: 1 },
  { kind: 'large-messages+changes', core: 1 },
  { kind: 'is-away-with-a-backlog+changes', core: 1 },
  { kind: 'restarts-before-a-burst+changes', core: 1 },
  { kind: 'has-slow-links+changes', core: 1 },
  { kind: 'is-away+kicks', core: 1 },
  { kind: 'reconnects-in-a-crowd', core: 1 },
  // The crash of any server may disconnect all users, and they must return.
  { kind: 'crashes-in-a-crowd', core: 'each-program' },
  { kind: 'is-away', core: 'each-program' },
  { kind: 'runs-commands', core: 'each-program' },
  { kind: 'is-paused', core: 'each-program' },
  { kind: 'disk-stalls', core: 'each-program' },
  { kind: 'link-stalls', core: 'each-program' },
  { kind: 'single-messages', core: 'each-program' },
  { kind: 'large-messages', core: 'each-program' },
  { kind: 'has-slow-links', core: 'each-program' },
  { kind: 'rooms-with-similar-names', core: 'each-program' },
  { kind: 'link-fails-one-way', core: 'each-program' },
  { kind: 'loses-power-on-posix', core: 'each-program' },
  { kind: 'clock-steps-back', core: 'each-program' },
  { kind: 'holds-a-message', core: 'each-program' },
  { kind: 'write-fails', core: 'each-program' },
  { kind: 'stops-reading', core: 'each-program' },
  { kind: 'joins', core: 'each-program' },
  { kind: 'is-slow', core: 'each-program' },
  { kind: 'leaves-and-returns', core: 'each-program' },
  { kind: 'disk-is-full', core: 'each-program' },
  { kind: 'never-returns', core: 'each-program' },
  { kind: 'has-small-settings', core: 'each-program' },
  { kind: 'burst-of-large-messages', core: 'each-program' },
  { kind: 'is-upgraded', core: 'each-program' },
  { kind: 'long-silence', core: 'each-program' },
  { kind: 'clock-jumps-ahead', core: 'each-program' },
  { kind: 'a-crowd-is-present', core: 'each-program' },
  { kind: 'disk-rots', core: 'each-program' },
  // An end that sends notices these two faults at once, so traffic would hide them.
  { kind: 'one-end-is-reset-when-idle', core: 'each-program' },
  { kind: 'is-silently-offline-when-idle', core: 'each-program' },

  // The first steps and pairs.
  { kind: 'reconnects-in-a-reconnect' },
  { kind: 'loses-power-at-each-step' },
  { kind: 'is-away-with-a-thousand-messages' },
  { kind: 'reconnects+is-down' },
  { kind: 'is-paused-at-each-step' },
  { kind: 'crashes-twice' },
  { kind: 'loses-power-on-posix-again-and-again' },
  { kind: 'is-away-for-very-long' },
  { kind: 'clock-steps-back+is-away' },
  { kind: 'is-away+clock-jumps-ahead' },
  { kind: 'crashes-with-megabytes' },
  { kind: 'huge-messages' },
  { kind: 'stops-reading-with-many-megabytes' },
  { kind: 'crashes-at-each-step' },
  { kind: 'connection-is-reset-at-each-step' },
  { kind: 'outlives-each-timer' },
  { kind: 'reconnects-at-each-step' },
  { kind: 'link-stalls-at-each-step' },
  { kind: 'reconnects-three-times' },
  { kind: 'restarts+is-paused' },
  { kind: 'disk-stalls+sync-fails' },
  { kind: 'is-upgraded-when-idle' },
  { kind: 'crashes-during-a-command' },
  { kind: 'link-stalls-in-a-reconnect' },
  { kind: 'reconnects-with-many-writers' },
  { kind: 'is-split-off-with-many-writers' },
  { kind: 'is-split-off+runs-commands' },
  { kind: 'loses-power-when-idle' },
  { kind: 'is-deployed-when-idle' },
  { kind: 'is-down-with-a-backlog' },
  { kind: 'is-away+is-deployed' },
  { kind: 'reconnects+has-slow-links' },
  { kind: 'stops-reading-in-a-crowd' },
  { kind: 'has-small-settings+loses-power' },
  { kind: 'loses-power-in-a-failover' },
  { kind: 'loses-power-in-the-first-boot' },
  { kind: 'loses-power-during-a-command' },
];
