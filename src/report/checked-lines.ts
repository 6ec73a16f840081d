/**
 * The lines of a report that say what the runs have checked: guarantees, model, ledger, final reads and gaps in coverage.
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

/** The guarantees, the model, and the gaps in coverage. `isVerbose` adds the ledger and the checks without a gap. */
export function checkedLines(runs: readonly RunResult[], isVerbose = true): string[] {
  const hasCleanRun = runs.some(({ findings }) => findings.length === 0);
  const isPass = hasCleanRun && runs.every(({ verdict }) => verdict !== 'failed');
  return [
    ...guaranteesLines(runs),
    ...uniqueTexts(runs.map((run) => `model: ${modelText(run)}`)),
    deadlineText(runs.flatMap(({ deliveryDeadlineUs }) => deliveryDeadlineUs ?? [])),
    // The report of a single failure has its own counts.
    ...(runs.length > 1 || hasCleanRun ? ledgerLines(runs, isVerbose) : []),
    ...(isPass ? finalReadsLines(runs, isVerbose) : []),
    ...uncheckedEntryLines(runs),
  ].filter(Boolean);
}

function ledgerLines(runs: readonly RunResult[], isVerbose: boolean): string[] {
  const exempted = runs.flatMap(({ counts }) => counts.exempted);
  if (isVerbose) return [ledgerText(runs.map(({ counts }) => counts.ledger)), ...exemptedLines(exempted)];
  return exemptedLines(exempted.filter(({ reason }) => exemptions[reason].state !== 'not expected'));
}

const maxExampleLength = 40;

/** Dates and notices have no id. Neither has a message that the page could not render, so the user gets an example. */
export function uncheckedEntryLines(runs: readonly RunResult[]): string[] {
  const [most] = runs.flatMap((run) => run.uncheckedEntries ?? []).sort((one, other) => other.count - one.count);
  if (most === undefined) return [];
  const entries = pluralize(most.count, 'entry', 'entries');
  const example = JSON.stringify(most.example.slice(0, maxExampleLength));
  return [`not checked: up to ${entries} of a page without a message id, such as ${example}`];
}

/** Under `chaos`, each seed of a protocol may have its own retention. */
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
  // A limit ends the final reads too, and no reader is to blame.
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

/** Says which changes were tested, and which could not be. */
function changeLines(runs: readonly RunResult[], isVerbose: boolean): string[] {
  const allFinalReads = allFinalReadsOf(runs);
  const nouns = { edit: 'edit', delete: 'deletion', kick: 'removal' };
  const acknowledged = changeKinds.flatMap((kind) => {
    const count = sumOf(runs, ({ acknowledgedChanges }) => acknowledgedChanges[kind]);
    return count === 0 ? [] : pluralize(count, nouns[kind]);
  });
  const lacking = undefinedChanges(runs);
  // An unanswered comparison is an open question, with its own remedy.
  const stated = allFinalReads.filter(({ states }) => states !== 'none' && states !== 'unanswered');
  const compared = stated.filter(({ states }) => states === 'compared');
  const state =
    compared.length > 0 ? `state compared between devices${inRuns(compared.length, runs)}` : uncomparedStateText;
  return [
    isVerbose && acknowledged.length > 0 ? `acknowledged changes: ${acknowledged.join(', ')}` : '',
    lacking.length > 0 ? `not tested, because no client defines it: ${lacking.join(', ')}` : '',
    stated.length > 0 && (isVerbose || compared.length === 0) ? state : '',
  ];
}

const uncomparedStateText = 'state not compared: that needs a history or `devices`, and a run without findings';

const uncheckedHistoryText =
  'a fresh client got no old message, or a list with only the newest; load all pages and report `fromStart`, or claim `history: N`';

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
      `persistence was not tested for the volume ${volume}: it has several writers (${writers.join(', ')}), so disk faults spare it`,
  );
}

/** Under `chaos`, each seed may have its own deadline. */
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
