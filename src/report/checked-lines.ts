/**
 * The report lines that say what the runs checked: guarantees, fault model, delivery counts, final reads and coverage
 * gaps.
 */

import { exemptions } from '../checker/index.ts';
import { changeKinds, completeGuarantees, isAtomicBroadcast } from '../contract/index.ts';
import type { RunResult } from '../run/index.ts';
import {
  allFinalReadsOf,
  instanceCoverage,
  restartCoverage,
  sparedVolumes,
  undefinedChanges,
} from './final-reads-coverage.ts';
import { exemptedLines, guaranteesText, ledgerText, persistenceText } from './finding.ts';
import { pluralize, shortDuration } from './format.ts';
import { modelText } from './model-text.ts';
import { sumOf, uniqueTexts } from './totals.ts';

/**
 * Lists the guarantees, the fault model and the coverage gaps. `isVerbose` adds the delivery counts, and the checks
 * that were fully performed.
 */
export function checkedLines(runs: readonly RunResult[], isVerbose = true): string[] {
  const hasCleanRun = runs.some(({ findings }) => findings.length === 0);
  const isPass = hasCleanRun && runs.every(({ verdict }) => verdict !== 'failed');
  return [
    ...guaranteesLines(runs),
    ...uniqueTexts(runs.map((run) => `model: ${modelText(run)}`)),
    reliableText(runs),
    deadlineText(runs.flatMap(({ deliveryDeadlineUs }) => deliveryDeadlineUs ?? [])),
    // Skip the delivery counts for a single failed run, because its failure report already prints them.
    ...(runs.length > 1 || hasCleanRun ? ledgerLines(runs, isVerbose) : []),
    ...(isPass ? finalReadsLines(runs, isVerbose) : []),
    ...uncheckedEntryLines(runs),
  ].filter(Boolean);
}

function reliableText(runs: readonly RunResult[]): string {
  const names = new Set(runs.flatMap(({ reliableNodes = [] }) => reliableNodes));
  return names.size === 0 ? '' : `assumed never to fail: ${[...names].join(', ')}`;
}

function ledgerLines(runs: readonly RunResult[], isVerbose: boolean): string[] {
  const exempted = runs.flatMap(({ counts }) => counts.exempted);
  if (isVerbose) return [ledgerText(runs.map(({ counts }) => counts.ledger)), ...exemptedLines(exempted)];
  return exemptedLines(exempted.filter(({ reason }) => exemptions[reason].state !== 'not expected'));
}

const maxExampleLength = 40;

/**
 * Reports the entries on a web page that have no message id. These may be harmless dates and notices, or messages that
 * the page failed to render, so the line includes an example.
 */
export function uncheckedEntryLines(runs: readonly RunResult[]): string[] {
  const [most] = runs.flatMap((run) => run.uncheckedEntries ?? []).sort((one, other) => other.count - one.count);
  if (most === undefined) return [];
  const entries = pluralize(most.count, 'entry', 'entries');
  const example = JSON.stringify(most.example.slice(0, maxExampleLength));
  return [`not checked: up to ${entries} without a message id on a web page, such as ${example}`];
}

/**
 * Lists the distinct guarantees of the runs. Under `chaos`, a protocol's history retention may differ by seed, and
 * those variants are merged into one line.
 */
function guaranteesLines(runs: readonly RunResult[]): string[] {
  const texts = uniqueTexts(runs.map(({ guarantees }) => guaranteesText(guarantees)));
  if (texts.length === 1) return texts;
  const withoutHistory = runs.map(({ guarantees }) => completeGuarantees({ ...guarantees, history: undefined }));
  return uniqueTexts(
    withoutHistory.map((guarantees) => `${guaranteesText(guarantees)}, the history that each seed retains`),
  );
}

function finalReadsLines(runs: readonly RunResult[], isVerbose: boolean): string[] {
  const allFinalReads = allFinalReadsOf(runs);
  // Do not count runs that hit a limit. The limit stopped them before the history was fully read, so advice about the
  // client would be wrong.
  const uncheckedCount = runs.filter(
    ({ finalReads, limit }) => finalReads?.isHistoryUnchecked && limit === null,
  ).length;
  return [
    persistenceText(runs.map(({ persistence }) => persistence)) + untestedServersText(runs),
    ...sparedVolumeLines(runs),
    uncheckedCount > 0 ? `history not checked${inRuns(uncheckedCount, runs)}: ${uncheckedHistoryText}` : '',
    instancesText(runs, isVerbose),
    ...changeLines(runs, isVerbose),
    finalCrashText(runs, isVerbose),
    isVerbose && allFinalReads.length > 0
      ? `waited ${rangeText(allFinalReads.map(({ quietUs }) => quietUs))} for late duplicates`
      : '',
  ];
}

/** Says which edits, deletions and member removals were tested, and which could not be. */
function changeLines(runs: readonly RunResult[], isVerbose: boolean): string[] {
  const allFinalReads = allFinalReadsOf(runs);
  const nouns = { edit: 'edit', delete: 'deletion', kick: 'removal' };
  const acknowledged = changeKinds.flatMap((kind) => {
    const count = sumOf(runs, ({ acknowledgedChanges }) => acknowledgedChanges[kind]);
    return count === 0 ? [] : pluralize(count, nouns[kind]);
  });
  const lacking = undefinedChanges(runs);
  // If a device did not report its state, that is reported elsewhere, as the reason for an inconclusive verdict.
  const stated = allFinalReads.filter(({ states }) => states !== 'none' && states !== 'unanswered');
  const compared = stated.filter(({ states }) => states === 'compared');
  const state =
    compared.length > 0 ? `state compared between devices${inRuns(compared.length, runs)}` : uncomparedStateText;
  return [
    isVerbose && acknowledged.length > 0 ? `acknowledged changes: ${acknowledged.join(', ')}` : '',
    lacking.length > 0 ? `operations not tested, because no client implements them: ${lacking.join(', ')}` : '',
    stated.length > 0 && (isVerbose || compared.length === 0) ? state : '',
  ];
}

const uncomparedStateText =
  'client state not compared: that needs a run without findings, and either a `history` guarantee or several `devices` per user';

const uncheckedHistoryText =
  'a fresh client got no old messages, or only the newest; make it load all pages and report `fromStart`, or set `history: N` in `guarantees`';

function inRuns(count: number, runs: readonly RunResult[]): string {
  return count === runs.length ? '' : ` in ${count} of ${runs.length} runs`;
}

function instancesText(runs: readonly RunResult[], isVerbose: boolean): string {
  const { read, notRead } = instanceCoverage(runs);
  return [
    isVerbose && read.length > 0 ? `instances read one by one: ${read.join(', ')}` : '',
    notRead.length > 0 ? `instances not read: ${notRead.join(', ')}` : '',
  ]
    .filter(Boolean)
    .join('; ');
}

function finalCrashText(runs: readonly RunResult[], isVerbose: boolean): string {
  const count = runs.filter(({ finalReads }) => finalReads?.hasCrashedServers).length;
  if (count > 0) return isVerbose ? `history read again after a crash of all servers${inRuns(count, runs)}` : '';
  const couldCrash = ({ finalReads, generatedScenario, guarantees }: RunResult) => {
    const claimsDurableHistory = guarantees.persisted && guarantees.history !== 'none';
    return claimsDurableHistory && finalReads !== null && generatedScenario !== null;
  };
  return runs.some(couldCrash) ? 'history not read again after a crash of all servers' : '';
}

function untestedServersText(runs: readonly RunResult[]): string {
  const { tested, others } = restartCoverage(runs);
  return others.length === 0 ? '' : ` only for ${tested.join(', ')}: ${others.join(', ')} did not restart`;
}

function sparedVolumeLines(runs: readonly RunResult[]): string[] {
  return sparedVolumes(runs).map(
    ({ volume, writers }) =>
      `persistence was not tested for the volume ${volume}: it has several writers (${writers.join(', ')}), so it gets no disk faults`,
  );
}

/** Formats the delivery deadline. It can be a range, because under `chaos` each seed may have its own deadline. */
function deadlineText(deadlinesUs: readonly number[]): string {
  return deadlinesUs.length === 0 ? '' : `delivery within ${rangeText(deadlinesUs)} unless a fault delays it`;
}

function rangeText(durationsUs: readonly number[]): string {
  const sorted = durationsUs.toSorted((a, b) => a - b);
  const ends = [...sorted.slice(0, 1), ...sorted.slice(-1)];
  return uniqueTexts(ends.map((us) => shortDuration(us))).join(' to ');
}

/** `checkedLines` as one line, for lists of scenarios. Shortens the guarantees to "atomic broadcast" if they match. */
export function checkedText(runs: readonly RunResult[], isVerbose = true): string {
  const [guarantees, ...rest] = checkedLines(runs, isVerbose);
  return [runs.every((run) => isAtomicBroadcast(run.guarantees)) ? 'atomic broadcast' : guarantees, ...rest].join('; ');
}
