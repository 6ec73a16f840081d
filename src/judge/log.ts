/** Computes the verdict of a recorded log. */

import type { MessageCounts } from '../checker/index.ts';
import type { Violation } from '../contract/index.ts';
import { nothingDelivered, onlyEchoes } from './expectations.ts';
import { undecidedQuestion } from './run.ts';
import { type Finding, type Judgement, merge, type OpenQuestion } from './verdict.ts';

export interface LogFacts {
  readonly findings: readonly Finding[];
  readonly counts: Pick<MessageCounts, 'ledger' | 'exempted'>;
  /** The loss of a message that only its sender got. It is a violation, unless that delivery was a local echo. */
  readonly lossBehindEcho: Violation | undefined;
  /** A room in which the log shows nobody but the sender. */
  readonly roomWithoutOthers: string | undefined;
  /** `echoes` means that every delivery may be only the sender's local echo of its own message. */
  readonly deliveries: 'none' | 'echoes' | 'some';
  /** Whether the log records every broadcast, join and fault. */
  readonly isComplete: boolean;
  /** Whether the log continues until the last message has arrived. */
  readonly isFinished: boolean;
}

export function judgeLog(log: LogFacts): Judgement {
  return merge({
    findings: log.findings,
    questions: questionsOfLog(log),
  });
}

const failedRead: OpenQuestion = {
  kind: 'history',
  reason: 'a final read got no answer',
  remedy: 'let the client read the history, or use --set guarantees.history=none',
};

function echoQuestion({ messageId, room }: Violation): OpenQuestion {
  return {
    kind: 'undecided',
    reason: `only its sender got ${messageId} in room ${room}: the message is lost, unless that delivery was a local echo`,
    remedy: 'log `acknowledged` when the server accepts a message, and log no `delivered` for a local echo',
  };
}

function loneSenderQuestion(room: string): OpenQuestion {
  return {
    kind: 'undecided',
    reason: `no message of room ${room} reached anyone but its sender`,
    remedy: 'log `joined` for the other members, or use --complete if the room has none',
  };
}

function questionsOfLog(log: LogFacts): readonly OpenQuestion[] {
  const { deliveries, counts, lossBehindEcho, isComplete, isFinished } = log;
  if (deliveries === 'none') return [nothingDelivered];
  if (deliveries === 'echoes') return [onlyEchoes];
  if (lossBehindEcho !== undefined) return [echoQuestion(lossBehindEcho)];
  if (counts.exempted.some(({ reason }) => reason === 'read-failed')) return [failedRead];
  if (!isFinished) return [];
  if (log.roomWithoutOthers !== undefined) return [loneSenderQuestion(log.roomWithoutOthers)];
  // In a log that may lack lines, undecided messages are normal, and the report only lists them. A room without any
  // member still makes the verdict inconclusive.
  const undecided = counts.ledger.undecidedLosses.find(({ reason }) => isComplete || reason === 'no-receiver');
  return undecided === undefined ? [] : [undecidedQuestion(undecided)];
}
