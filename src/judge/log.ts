/** Computes the verdict of a recorded log. Each doubt makes it inconclusive, and says which line would decide. */

import { type ExemptionReason, exemptions } from '../checker/index.ts';
import { nothingDelivered, onlyEchoes, unmet } from './expectations.ts';
import { type Finding, type Judgement, merge, type OpenQuestion } from './verdict.ts';

interface Advice {
  /** Follows the observation of a doubt, after "and". */
  readonly why: string;
  readonly remedy: string;
}

const logOutcomes = 'log `acknowledged` or `rejected` when the sender gets the answer';
const logFaults = 'log each `fault` and `joined`, and use --complete';
const useOneFile = 'join the files into one, with a `time` on each line, from clocks that agree';

/** The causes of doubt that only a log has, and the exemptions that need other advice in a log than in a run. */
const advice = {
  'no-outcome': { why: 'the log does not show whether it was acknowledged', remedy: logOutcomes },
  'failed-send': {
    why: 'the log shows no fault that explains why its send failed',
    remedy: `log \`rejected\` if the service refused the message; otherwise ${logFaults}`,
  },
  echo: {
    why: 'the delivery to its sender may be a local echo',
    remedy: `${logOutcomes}, and log no \`delivered\` for a local echo`,
  },
  'no-recovery': {
    why: 'only a fault without an end would allow that',
    remedy: 'log `recovered` when a fault ends, or give it `"permanent":true`',
  },
  'no-times': { why: 'an earlier fault may explain it, but the log has no times', remedy: 'give each line a `time`' },
  'no-receiver': { why: 'the log shows no member of its room', remedy: 'log `joined`' },
  'never-subscribed': {
    why: 'the client has joined, but its subscription was never acknowledged',
    remedy: 'log `subscribed` or `left`',
  },
  rejoined: { why: 'the client has joined again without a leave', remedy: 'log `left`' },
  'same-time': {
    why: 'it was sent at the same time as the client joined or subscribed',
    remedy: 'log finer times, or let the client join earlier',
  },
  'deaf-sender': {
    why: 'the log does not show whether that client only sends',
    remedy: 'log `joined` for each client that receives',
  },
  'unknown-fault': { why: 'only a fault would allow that, but the log may omit faults', remedy: logFaults },
  'fault-elsewhere': {
    why: 'only a fault would allow that, but several files do not show when faults happened',
    remedy: `${useOneFile}, ${logFaults}`,
  },
  'no-common-clock': {
    why: 'several files do not show whether it was sent while the client was in the room',
    remedy: useOneFile,
  },
  'no-subscription': {
    why: 'the log does not show whether the client was subscribed',
    remedy: 'log `subscribed` when the server acknowledges a subscription',
  },
  'not-in-flight': {
    why: 'it was sent too long before the end of the log to be in flight',
    remedy: 'log `left` if a client is gone, or give each line a `time` and use --set deadlines.delivery',
  },
  'left-late': {
    why: 'it may have been lost before the client left',
    remedy:
      'log `acknowledged` and times, if the log lacks them, and state how long a delivery may take, with --set deadlines.delivery',
  },
  'no-broadcast': {
    why: 'no line shows that anyone sent it',
    remedy: 'log `broadcast` for each message; with --unfinished, only those at the start may lack it',
  },
  'no-send-time': {
    why: 'the log does not show whether it was sent before the client joined',
    remedy: 'log `broadcast` before each send, and `joined` for a client that comes later',
  },
  'deadline-without-send': {
    why: 'its deadline cannot be checked without the time of its send',
    remedy: 'log `broadcast` before each send',
  },
  'deadline-without-clock': { why: 'its deadline cannot be checked in several files', remedy: useOneFile },
  'lone-sender': {
    why: 'the log shows no other member of its room',
    remedy: 'log `joined` for the other members, or use --complete if the room has none',
  },
  'read-failed': {
    why: 'that read got no answer',
    remedy: 'let the client read the history, or use --set guarantees.history=none',
  },
} as const satisfies Record<string, Advice>;

export type DoubtCause = keyof typeof advice | ExemptionReason;

/** The messages for which the log cannot show, for one reason, whether the guarantees hold. */
export interface Doubt {
  readonly cause: DoubtCause;
  /** What happened to the first of these messages, such as "bob never got m2 (chat.jsonl:4)". */
  readonly observation: string;
  readonly messageCount: number;
}

export interface LogFacts {
  readonly findings: readonly Finding[];
  readonly doubts: readonly Doubt[];
  /** `echoes` means that every delivery may be only the sender's local echo of its own message. */
  readonly deliveries: 'none' | 'echoes' | 'some';
  readonly rejections: { readonly found: number; readonly sent: number; readonly allowed: number };
}

export function judgeLog({ findings, doubts, deliveries, rejections }: LogFacts): Judgement {
  if (deliveries === 'none') return merge({ findings, questions: [nothingDelivered] });
  if (deliveries === 'echoes') return merge({ findings, questions: [onlyEchoes] });
  const { found, sent, allowed } = rejections;
  const tooManyRejections = unmet(
    `the service rejected ${found} messages, and at most ${allowed} may be rejected`,
    `find out why; to allow that many, use --set workload.rejected=${Math.ceil((100 * found) / sent)}%`,
  );
  return merge({ findings, questions: [...doubts.map(questionOf), ...(found > allowed ? [tooManyRejections] : [])] });
}

function questionOf({ cause, observation, messageCount }: Doubt): OpenQuestion {
  const { why, remedy } = adviceOf(cause);
  const others = messageCount > 1 ? ` (${messageCount} such messages)` : '';
  return {
    kind: cause === 'read-failed' ? 'history' : 'undecided',
    reason: `${observation}, and ${why}${others}`,
    remedy,
  };
}

function adviceOf(cause: DoubtCause): Advice {
  if (hasOwnAdvice(cause)) return advice[cause];
  const { text, remedy = 'record the log until the system works again' } = exemptions[cause];
  return { why: `that is undecided: ${text}`, remedy };
}

function hasOwnAdvice(cause: DoubtCause): cause is keyof typeof advice {
  return cause in advice;
}
