/** Compares the findings of a run with those of its exported history. */

import { expect } from 'vitest';
import { mergeViolations } from '../../src/checker/index.ts';
import { messageChecks } from '../../src/checker/messages/checks.ts';
import { historyLines } from '../../src/cli/history.ts';
import { isLivenessKind } from '../../src/contract/guarantees.ts';
import type { Violation, ViolationDetails } from '../../src/contract/index.ts';
import { execute } from '../../src/run/execution.ts';
import { type RunOptions, runCase } from '../../src/run/index.ts';
import { checkHistory } from '../../src/run/logs/check.ts';
import { Recording } from '../../src/run/logs/recording.ts';
import { causesOf } from './results.ts';

const essence = ({ kind, messageId, affectedMessageIds }: Omit<ViolationDetails, 'nodes'>) => ({
  kind,
  messageId,
  affectedMessageIds,
});

/** Only the positions of joins and reads show the first violation of these mutants, and a log does not have them. */
const needPositions = ['read-without-no-op', 'fresh-by-empty-log', 'fetch-before-subscribe', 'gateway-numbers-repeat'];

const isAboutDeliveries = ({ check, kind }: Violation) => check in messageChecks && !isLivenessKind(kind);

function runAndJudge(options: RunOptions) {
  const { result } = runCase(options);
  const recording = new Recording();
  recording.read('run.jsonl', historyLines(options));
  expect(recording.errors).toEqual([]);
  return {
    result,
    isFinished: recording.options?.unfinished === false,
    judgement: checkHistory(recording, {}),
  };
}

export function expectSameFindings(options: RunOptions): void {
  const { result, isFinished, judgement } = runAndJudge(options);
  const logged = judgement.findings.map(essence);
  const direct = execute(options).checker.messages.findings(isFinished);
  const losesServers = result.faults.has('retire') || result.faults.has('wipe');
  // A log does not show when clients were connected, so it exempts no delay for that reason.
  const withoutDelays = (counts: typeof direct.counts) => ({
    ...counts,
    exempted: counts.exempted.filter(({ kind }) => kind !== 'late'),
    // Nor does it show that a server is lost permanently, which is when an outage begins to count.
    longestOutage: losesServers ? null : counts.longestOutage,
  });
  expect([logged, withoutDelays(judgement.counts)]).toEqual([
    mergeViolations(direct.violations()).map(essence),
    withoutDelays(direct.counts),
  ]);
  // A bug of the checker looks like an exception of the protocol, and would skip the comparison below.
  expect(result.findings.map(({ description }) => description).join()).not.toContain('TypeError');
  // A log does not show replicas, their disks, or the deadlines of a run.
  if (!causesOf(result.findings).every(isAboutDeliveries)) return;
  if (needPositions.includes(options.system.mutant ?? '')) return;
  // A run has a finding for each set of fault classes, which a log does not know.
  const ofRun = mergeViolations(result.findings.map((finding) => ({ ...finding, faults: [] })));
  expect(causesOf(judgement.findings).map(essence)).toEqual(causesOf(ofRun).map(essence));
}
