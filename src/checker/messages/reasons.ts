/** The answers to the three questions: every reason why an anomaly is no violation. */
import type { Disturbance } from './exempt/disturbances.ts';

interface ReasonTexts {
  readonly state: 'not expected' | 'tolerated' | 'undecided';
  readonly text: string;
  /** For a doubt: how the user can get a definite result. Unset if the run only needs more time. */
  readonly remedy?: string;
}

const reasons = {
  absent: { state: 'not expected', text: 'the client was not subscribed, or left before it arrived' },
  retention: { state: 'not expected', text: 'older than the claimed history, or than the list that the client shows' },

  // A message counts only for the first of these that applies at any receiver, so those that a claim allows come last.
  'handler-error': { state: 'tolerated', text: "the client's handler failed for it" },
  'not-persisted': { state: 'tolerated', text: 'not persisted, and a server restarted' },
  'clock-step': {
    state: 'tolerated',
    text: "a jump of a server's clock made it look older than the retention period",
  },
  unacknowledged: { state: 'tolerated', text: 'never acknowledged, and a fault, a hold or an overload hit its path' },
  refused: { state: 'tolerated', text: 'refused at once, under load or at a size that the scenario does not state' },
  'outside-model': { state: 'tolerated', text: 'the faults exceeded the fault model' },
  'may-miss': { state: 'tolerated', text: 'the guarantees allow a loss during a fault, or when a connection ends' },
  'at-least-once': { state: 'tolerated', text: 'at-least-once allows it' },
  unordered: { state: 'tolerated', text: 'the claimed order allows it' },
  delayed: { state: 'tolerated', text: 'a fault, or the catch-up after one, delayed it' },

  unfinished: { state: 'undecided', text: 'still in flight when the history ended' },
  stuck: { state: 'undecided', text: 'the probe messages did not get through' },
  'read-failed': { state: 'undecided', text: 'a final read got no answer' },
  'unknown-fault': {
    state: 'undecided',
    text: 'a fault may explain it',
    remedy: 'log all joins and faults, and use --complete',
  },
  echo: {
    state: 'undecided',
    text: 'only its sender delivered it, which may be a local echo',
    remedy: 'report `acknowledged` when the server accepts a message',
  },
  'connection-ended': {
    state: 'undecided',
    text: 'the subscription ended without a fault while the message was in flight',
    remedy: 'keep the connection open',
  },
  'logging-in': {
    state: 'undecided',
    text: 'the member was removed before its first message, and its login may have rejoined the room',
    remedy: 'send a message before the removal',
  },
} as const satisfies Record<string, ReasonTexts>;

export type ExemptionReason = keyof typeof reasons;

export const exemptions: Readonly<Record<ExemptionReason, ReasonTexts>> = reasons;

export const exemptionReasons = Object.keys(reasons) as readonly ExemptionReason[];

export interface Exemption {
  readonly reason: ExemptionReason;
  readonly disturbance?: Disturbance | undefined;
  /** The event from which the reason holds, such as a leave. The message may have been late before. */
  readonly fromSeq?: number | undefined;
}
