/** Describes a finding as one block. All commands and formats show a finding in this way. */

import { describeKeyUnder } from '../checker/index.ts';
import { isLivenessKind } from '../contract/guarantees.ts';
import type { Guarantees } from '../contract/index.ts';
import type { Finding } from '../judge/index.ts';
import type { FailureReport } from '../run/index.ts';
import type { FaultClass } from '../scenario/index.ts';
import { backlogLines } from './backlogs.ts';
import { type Fact, type FindingBlock, fact } from './summary.ts';

/** `facts` follow the fix, and say for example how to replay the finding. */
export function blockOf(report: FailureReport, facts: readonly Fact[] = []): FindingBlock {
  const { finding, guarantees, shortTimeline, stateTable, source, codeFrame } = report;
  const { property, description, explanation, notes = [] } = finding;
  return {
    title: titleOf(finding, guarantees),
    guarantee: property,
    cause: [explanation?.text ?? description, ...(replacesNotes(finding) ? [] : notes)],
    steps: shortTimeline,
    stateTable,
    source,
    codeFrame,
    facts: [
      ...fact('Backlog', isLivenessKind(finding.kind) ? backlogLines(report.backlogs) : [], 'warning'),
      ...fact('Fix', explanation?.fix === undefined ? [] : [`${explanation.fix}.`]),
      ...facts,
    ],
  };
}

const faultPhrases: Readonly<Record<FaultClass, string>> = {
  network: 'a network fault',
  disconnects: 'a disconnect',
  tabs: 'a change of tabs',
  deploys: 'a deploy',
  crashes: 'a crash',
  'power-loss': 'a power loss',
  'posix-power-loss': 'a POSIX power loss',
  'disk-errors': 'a disk error',
  clocks: 'a clock fault',
};

/** Such as `A message is lost after a power loss`. The name of a node or a program keeps its case. */
export function titleOf(
  { key, faults, explanation }: Pick<Finding, 'key' | 'faults' | 'explanation'>,
  { to }: Pick<Guarantees, 'to'>,
): string {
  if (explanation?.headline !== undefined) return explanation.headline;
  const phrase = describeKeyUnder(to, key);
  const symptom = key.program === undefined ? phrase.charAt(0).toUpperCase() + phrase.slice(1) : phrase;
  const phrases = faults.map((faultClass) => faultPhrases[faultClass]);
  if (phrases.length === 0) return symptom;
  return `${symptom} after ${phrases.length > 2 ? 'several kinds of faults' : phrases.join(' and ')}`;
}

/** The notes of a stall guess at its cause, or repeat it. */
function replacesNotes({ explanation }: Finding): boolean {
  return ['dead-connection', 'retransmitting', 'forked'].includes(explanation?.difference?.step ?? '');
}
