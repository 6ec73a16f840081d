/** Checks a recorded log of any system. Returns the findings, the log lines that show them, and the skipped checks. */

import { withMaskedTokens } from '../../base/secrets.ts';
import { MessageChecker, type MessageCounts, mergeViolations, type Persistence } from '../../checker/index.ts';
import {
  completeGuarantees,
  findContradiction,
  type Guarantees,
  type StatedGuarantees,
  type Violation,
} from '../../contract/index.ts';
import { type Finding, type Judgement, judgeLog, type LogFacts } from '../../judge/index.ts';
import { deadlinesOfLog, type LogDeadlines } from './deadlines.ts';
import { Doubts } from './doubts.ts';
import { hasReachedOthers } from './echoes.ts';
import { type EvidenceLine, evidenceLine, findEvidence } from './evidence.ts';
import { historyOf } from './filling.ts';
import { findNotChecked, type SkippedCheck, type WeakenedProperty } from './not-checked.ts';
import type { Recording } from './recording.ts';
import { findRemedy } from './remedies.ts';

/** The settings for checking a log. An `options` line in the log provides their defaults. */
export interface CheckOptions extends LogDeadlines {
  readonly guarantees?: StatedGuarantees | undefined;
  /** The time that the system has to recover from each fault. */
  readonly healWithinMs?: number | undefined;
  /** The share of messages that the service may reject. */
  readonly rejectedPpm?: number | undefined;
  /** The recording has every broadcast, join and fault. */
  readonly isComplete?: boolean | undefined;
  /** The recording begins and ends while messages are in flight. Those need not arrive. */
  readonly isUnfinished?: boolean | undefined;
  /** Called before each event. It may throw to end the check. */
  readonly requireMemory?: () => void;
}

/** The lines of the log that show a finding. */
export interface LogEvidence {
  /** The names of the finding's `nodes`. */
  readonly nodeNames: readonly string[];
  /** How to fix the logging, if an incomplete log may have caused the finding. Null if that is unlikely. */
  readonly remedy: string | null;
  /** The line that shows the violation; null for the end of the history. */
  readonly at: EvidenceLine | null;
  /** All relevant lines, including `at`, in the order of events. */
  readonly lines: readonly EvidenceLine[];
}

export interface CheckResult extends Judgement {
  readonly guarantees: Guarantees;
  readonly nodes: number;
  readonly messages: number;
  readonly deliveries: number;
  /** The number of lines that are not empty, and have no event of tutti. */
  readonly skippedLines: number;
  /** The first ten values of `event` on those lines. */
  readonly skippedEvents: readonly string[];
  readonly counts: MessageCounts;
  /**
   * One finding per deduplication key and cause. `event` is the index of a log event, from 0. For a finding at the end
   * of the log, it is the number of events.
   */
  readonly findings: readonly (Finding & LogEvidence)[];
  /** The guarantees that this log cannot verify, each with the reason. */
  readonly skippedChecks: readonly string[];
  /** The properties that `skippedChecks` are about. */
  readonly partlyChecked: readonly WeakenedProperty[];
  /** The names of all checks that failed. A finding may cover several of them, but names only one. */
  readonly failedChecks: readonly string[];
  readonly persistence: Persistence;
  /** Null unless a latency limit is stated. */
  readonly deadlineUs: number | null;
  /** The time from the first event to the last. Null unless the log is one file with a time on each line. */
  readonly spanUs: number | null;
}

/** The latency limit if none is stated; scenarios have the same default. */
const defaultLatencyMs = 5_000;

/** The same default that `heal.within` has in scenarios that run programs. */
const defaultHealWithinMs = 180_000;

export function checkHistory(recording: Recording, options: CheckOptions): CheckResult {
  const settings = settingsOf(recording, options);
  const { guarantees, isComplete, isFinished } = settings;
  const checker = checkerOf(recording, options);
  const doubts = new Doubts(recording, checker, settings);
  const checked = checker.findings(isFinished, [], (miss, exemption) => doubts.addMiss(miss, exemption));
  const { violations, counts, hasDelivered, persistence, failedChecks } = checked;
  const findings = mergeViolations(violations()).map((violation) => withEvidence(recording, violation, isComplete));
  // A client that gets nothing may have no line at all, so only a complete log shows that a sender was alone.
  const needsOthers = !isComplete && guarantees.to !== 'one';
  const hasEvidence = hasDelivered && (!needsOthers || hasReachedOthers(checker));
  const withoutEvidence = hasDelivered || recording.countOf('delivered') > 0 ? 'echoes' : 'none';
  const deliveries = hasEvidence ? 'some' : withoutEvidence;
  const rejections = rejectionsOf(checker, options);
  const judgement = judgeLog({ findings, doubts: doubts.close(checked), deliveries, rejections });
  const skipped = [
    ...findNotChecked(recording, settings, { rooms: [...checker.rooms.values()], counts, findings }),
    ...(persistence === 'untestable' ? [gapOfPersistence] : []),
    ...gapsOfEnds(settings, doubts.inFlight.size),
  ];
  return {
    ...judgement,
    guarantees,
    nodes: recording.nodes.texts.length,
    messages: recording.messages.texts.filter((_, message) => !recording.isChange(message)).length,
    deliveries: recording.countOf('delivered'),
    skippedLines: recording.skipped.count,
    skippedEvents: [...recording.skipped.eventNames],
    counts,
    findings,
    failedChecks,
    persistence,
    deadlineUs: settings.checksLatency ? settings.latencyLimitUs : null,
    spanUs: recording.spanUs ?? null,
    skippedChecks: skipped.map(({ text }) => text),
    partlyChecked: [...new Set(skipped.flatMap(({ weakens }) => weakens))],
  };
}

/** A run has the same default. One rejection is always allowed, because a short log could otherwise have none. */
function rejectionsOf({ messages }: MessageChecker, { rejectedPpm = 100_000 }: CheckOptions): LogFacts['rejections'] {
  const workload = [...messages.values()].filter(({ isProbe }) => !isProbe);
  const found = workload.filter(({ outcome }) => outcome === 'rejected').length;
  return {
    found,
    sent: workload.length,
    allowed: Math.max(1, Math.floor((workload.length * rejectedPpm) / 1_000_000)),
  };
}

const gapOfPersistence: SkippedCheck = {
  text: 'whether messages survive a crash: no `read` or delivery shows it',
  weakens: ['persisted'],
};

function gapsOfEnds({ isUnfinished, whyUnfinished }: ReturnType<typeof settingsOf>, inFlight: number): SkippedCheck[] {
  if (whyUnfinished.length === 0) return [];
  const why = [
    ...whyUnfinished,
    ...(inFlight > 0 ? [`${inFlight} ${inFlight === 1 ? 'is' : 'are'} in flight`] : []),
  ].join('; ');
  const text = `whether the ${isUnfinished ? 'first and last' : 'last'} messages reach everyone: ${why}`;
  return [{ text, weakens: ['all-or-nothing'] }];
}

function settingsOf({ files, options: logged }: Recording, options: CheckOptions) {
  const { latencyMs, percentiles } = deadlinesOfLog(logged, options);
  const {
    healWithinMs = logged?.healWithinMs ?? defaultHealWithinMs,
    isComplete = logged?.complete ?? false,
    isUnfinished = logged?.unfinished ?? false,
  } = options;
  const whyUnfinished = [
    ...(isUnfinished ? ['the recording is unfinished'] : []),
    ...files.flatMap(({ name, cutOffLine }) => (cutOffLine === undefined ? [] : `${name}:${cutOffLine} is cut off`)),
  ];
  // The `room-reachable` lines of an export are there only for the deliveries that have missed its own deadline.
  const loggedRule = (options.latencyMs ?? options.percentiles) === undefined ? logged?.deadline : undefined;
  const limitsUs = (percentiles ?? []).map(({ limitUs }) => limitUs);
  const deadline = loggedRule ?? (latencyMs === undefined ? 'none' : 'from-send');
  return {
    guarantees: completeGuarantees(mergeGuarantees(logged, options.guarantees)),
    isCrashStop: logged?.crashStop ?? false,
    clientsResubscribe: logged?.resubscribe ?? false,
    sendersNeedOutcomes: isComplete && files.length === 1,
    deadline,
    checksLatency: deadline !== 'none',
    latencyLimitUs:
      latencyMs === undefined ? Math.max(defaultLatencyMs * 1_000, ...limitsUs) : Math.round(latencyMs * 1_000),
    percentiles,
    recoveryLimitUs: Math.round(healWithinMs * 1_000),
    isComplete,
    // Whether the log reaches back to the first message. Files of an unfinished recording may begin at different times.
    coversStart: files.length === 1 || !isUnfinished,
    isUnfinished,
    isFinished: whyUnfinished.length === 0,
    whyUnfinished,
  };
}

/** Returns a checker that has recorded the whole log. */
export function checkerOf(
  recording: Recording,
  options: CheckOptions,
  onLatency?: (latencyUs: number, sentUs: number) => void,
): MessageChecker {
  const settings = settingsOf(recording, options);
  const isOneFile = recording.files.length === 1;
  const checker = new MessageChecker({
    ...settings,
    onLatency,
    // A send that shares its time with other lines has a number just below theirs.
    timeOf: (seq) => (isOneFile ? recording.timeUsOf(Math.ceil(seq)) : undefined),
    nameOfNode: (node) => recording.nodes.textOf(node),
  });
  for (const event of historyOf(recording, settings)) {
    options.requireMemory?.();
    checker.record(event);
  }
  return checker;
}

/** Command-line options override the log's guarantees key by key. A logged value that contradicts them is dropped. */
function mergeGuarantees(logged: StatedGuarantees = {}, options: StatedGuarantees = {}): StatedGuarantees {
  let merged = options;
  for (const key of ['delivery', 'to', 'order', 'uniform', 'persisted', 'history'] as const) {
    const candidate = { ...merged, [key]: options[key] ?? logged[key] };
    if (findContradiction(candidate) === undefined) merged = candidate;
  }
  return merged;
}

function withEvidence(recording: Recording, finding: Violation, isComplete: boolean): Finding & LogEvidence {
  const event = Math.min(Math.ceil(finding.event), recording.length);
  return {
    ...finding,
    description: withMaskedTokens(finding.description),
    ...(finding.notes && { notes: finding.notes.map(withMaskedTokens) }),
    event,
    test: null,
    faults: [],
    waiver: null,
    nodeNames: finding.nodes.map((node) => recording.nodes.textOf(node)),
    remedy: isComplete ? null : (findRemedy(recording, finding) ?? null),
    at: event === recording.length ? null : evidenceLine(recording, event),
    lines: findEvidence(recording, finding).map((each) => evidenceLine(recording, each)),
  };
}
