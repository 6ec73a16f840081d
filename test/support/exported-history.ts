/** Compares the findings of a run with those of its exported history. */

import { expect } from 'vitest';
import { mergeViolations } from '../../src/checker/index.ts';
import { messageChecks } from '../../src/checker/messages/checks.ts';
import { historyLines } from '../../src/cli/history.ts';
import { isLivenessKind } from '../../src/contract/guarantees.ts';
import type { Violation } from '../../src/contract/index.ts';
import { execute } from '../../src/run/execution.ts';
import { findingsOf } from '../../src/run/facts/findings.ts';
import type { RunOptions } from '../../src/run/index.ts';
import { checkHistory } from '../../src/run/logs/check.ts';
import { Recording } from '../../src/run/logs/recording.ts';
import { causesOf } from './results.ts';

const essence = ({ kind, messageId, affectedMessageIds }: Violation) => ({ kind, messageId, affectedMessageIds });

/** Leaves out the numbers of nodes, which a log chooses itself, and the place of the end of the history. */
function detailsOf(finding: Violation) {
  const { check, room, description, causedBy } = finding;
  return { ...essence(finding), check, room, description, causedBy };
}

const isAboutDeliveries = ({ check, kind }: Violation) => check in messageChecks && !isLivenessKind(kind);

/** Returns the lines of the export, and the result of `tutti check --complete` for them. */
export function expectSameFindings(options: RunOptions) {
  const lines = [...historyLines(options)];
  const recording = new Recording();
  recording.read('run.jsonl', lines);
  expect(recording.errors).toEqual([]);
  const logged = checkHistory(recording, { isComplete: true });
  const execution = execute(options);
  const { findings } = findingsOf(execution);
  const { violations, counts, failedChecks, persistence } = execution.checker.messages.findings(execution.isFinished);
  const ofMessages = mergeViolations(violations()).map(detailsOf);
  expect([logged.findings.map(detailsOf), logged.counts, logged.failedChecks, logged.persistence]).toEqual([
    ofMessages,
    counts,
    failedChecks,
    persistence,
  ]);
  // A bug of the checker looks like an exception of the protocol, and would skip the comparison below.
  expect(findings.map(({ description }) => description).join()).not.toContain('TypeError');
  // A log does not show replicas, their disks, or the stalls of a run, and these may be the causes of other findings.
  if (causesOf(findings).every(isAboutDeliveries)) {
    // A run has a finding for each set of fault classes, which a log does not know.
    const ofRun = mergeViolations(findings.map((finding) => ({ ...finding, faults: [] })));
    expect(causesOf(logged.findings).map(essence)).toEqual(causesOf(ofRun).map(essence));
  }
  return { lines, logged };
}
