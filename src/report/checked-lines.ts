/**
 * The report lines that say what the runs checked: guarantees, fault model, delivery counts, final reads and coverage
 * gaps.
 */

import { exemptionReasons, exemptions } from '../checker/index.ts';
import { changeKinds, completeGuarantees, findingKinds, isAtomicBroadcast } from '../contract/index.ts';
import type { Counters } from '../search/totals/counters.ts';
import { exemptedLines, guaranteesText, ledgerText, persistenceText } from './finding.ts';
import { pluralize, shortDuration } from './format.ts';
import { modelText } from './model-text.ts';

/**
 * Lists the guarantees, the fault model and the coverage gaps. `isVerbose` adds the delivery counts, and the checks
 * that were fully performed.
 */
export function checkedLines(counters: Counters, isVerbose = true): string[] {
  const { runs, runsWithoutFindings, verdicts, checked } = counters;
  const { reliableNodes, deliveryDeadlineUs } = checked;
  const isPass = runsWithoutFindings > 0 && !verdicts.failed;
  return [
    ...guaranteesLines(counters),
    ...new Set(checked.models.map((model) => `model: ${modelText(model)}`)),
    reliableNodes.length === 0 ? '' : `assumed never to fail: ${reliableNodes.join(', ')}`,
    // Under `chaos`, each seed may have its own deadline.
    deliveryDeadlineUs.min === null ? '' : `delivery within ${rangeText(deliveryDeadlineUs)} unless a fault delays it`,
    // Skip the delivery counts for a single failed run, because its failure report already prints them.
    ...(runs > 1 || runsWithoutFindings > 0 ? ledgerLines(counters, isVerbose) : []),
    ...(isPass ? finalReadsLines(counters, isVerbose) : []),
    ...uncheckedEntryLines(counters),
  ].filter(Boolean);
}

function ledgerLines({ checked }: Counters, isVerbose: boolean): string[] {
  const exempted = exemptionReasons.flatMap((reason) =>
    findingKinds.map((kind) => ({ reason, kind, count: checked.exempted[reason]?.[kind] ?? 0 })),
  );
  if (isVerbose) return [ledgerText(checked.ledger), ...exemptedLines(exempted)];
  return exemptedLines(exempted.filter(({ reason }) => exemptions[reason].state !== 'not expected'));
}

const maxExampleLength = 40;

/**
 * Reports the entries on a web page that have no message id. These may be harmless dates and notices, or messages that
 * the page failed to render, so the line includes an example.
 */
export function uncheckedEntryLines({ checked: { uncheckedEntries: most } }: Counters): string[] {
  if (most === null) return [];
  const entries = pluralize(most.count, 'entry', 'entries');
  const example = JSON.stringify(most.example.slice(0, maxExampleLength));
  return [`not checked: up to ${entries} without a message id on a web page, such as ${example}`];
}

/**
 * Lists the distinct guarantees of the runs. Under `chaos`, a protocol's history retention may differ by seed, and
 * those variants are merged into one line.
 */
function guaranteesLines({ checked: { guarantees } }: Counters): string[] {
  const texts = new Set(guarantees.map(guaranteesText));
  if (texts.size === 1) return [...texts];
  const withoutHistory = guarantees.map((each) => guaranteesText(completeGuarantees({ ...each, history: undefined })));
  return [...new Set(withoutHistory)].map((text) => `${text}, the history that each seed retains`);
}

function finalReadsLines(counters: Counters, isVerbose: boolean): string[] {
  const { uncheckedHistory, quietUs } = counters.finalReads;
  return [
    persistenceText(counters) + untestedServersText(counters),
    ...sparedVolumeLines(counters),
    uncheckedHistory > 0
      ? `history not checked${inRuns(uncheckedHistory, counters.runs)}: ${uncheckedHistoryText}`
      : '',
    instancesText(counters, isVerbose),
    ...changeLines(counters, isVerbose),
    finalCrashText(counters, isVerbose),
    isVerbose && quietUs.min !== null ? `waited ${rangeText(quietUs)} for late duplicates` : '',
  ];
}

/** Says which edits, deletions and member removals were tested, and which could not be. */
function changeLines({ runs, finalReads, acknowledgedChanges }: Counters, isVerbose: boolean): string[] {
  const nouns = { edit: 'edit', delete: 'deletion', kick: 'removal' };
  const acknowledged = changeKinds.flatMap((kind) => {
    const count = acknowledgedChanges[kind] ?? 0;
    return count === 0 ? [] : pluralize(count, nouns[kind]);
  });
  const lacking = finalReads.undefinedChanges ?? [];
  // If a device did not report its state, that is reported elsewhere, as the reason for an inconclusive verdict.
  const { compared = 0, skipped = 0 } = finalReads.states;
  const state = compared > 0 ? `state compared between devices${inRuns(compared, runs)}` : uncomparedStateText;
  return [
    isVerbose && acknowledged.length > 0 ? `acknowledged changes: ${acknowledged.join(', ')}` : '',
    lacking.length > 0 ? `operations not tested, because no client implements them: ${lacking.join(', ')}` : '',
    compared + skipped > 0 && (isVerbose || compared === 0) ? state : '',
  ];
}

const uncomparedStateText =
  'client state not compared: that needs a run without findings, and either a `history` guarantee or several `devices` per user';

const uncheckedHistoryText =
  'a fresh client got no old messages, or only the newest; make it load all pages and report `fromStart`, or set `history: N` in `guarantees`';

function inRuns(count: number, runs: number): string {
  return count === runs ? '' : ` in ${count} of ${runs} runs`;
}

function instancesText({ finalReads }: Counters, isVerbose: boolean): string {
  const read = finalReads.instancesRead;
  const notRead = finalReads.instancesNotRead.filter((name) => !read.includes(name));
  return [
    isVerbose && read.length > 0 ? `instances read one by one: ${read.join(', ')}` : '',
    notRead.length > 0 ? `instances not read: ${notRead.join(', ')}` : '',
  ]
    .filter(Boolean)
    .join('; ');
}

function finalCrashText({ runs, finalReads }: Counters, isVerbose: boolean): string {
  const count = finalReads.crashedServers;
  if (count > 0) return isVerbose ? `history read again after a crash of all servers${inRuns(count, runs)}` : '';
  return finalReads.couldCrashServers > 0 ? 'history not read again after a crash of all servers' : '';
}

function untestedServersText({ finalReads: { restarted, notRestarted } }: Counters): string {
  const others = notRestarted.filter((name) => !restarted.includes(name));
  return others.length === 0 ? '' : ` only for ${restarted.join(', ')}: ${others.join(', ')} did not restart`;
}

function sparedVolumeLines({ finalReads }: Counters): string[] {
  return Object.entries(finalReads.sparedVolumes).map(
    ([volume, writers]) =>
      `persistence was not tested for the volume ${volume}: it has several writers (${writers.join(', ')}), so it gets no disk faults`,
  );
}

function rangeText({ min, max }: Counters['finalReads']['quietUs']): string {
  return [...new Set([shortDuration(min ?? max), shortDuration(max)])].join(' to ');
}

/** `checkedLines` as one line, for lists of scenarios. Shortens the guarantees to "atomic broadcast" if they match. */
export function checkedText(counters: Counters, isVerbose = true): string {
  const [guarantees, ...rest] = checkedLines(counters, isVerbose);
  return [counters.checked.guarantees.every(isAtomicBroadcast) ? 'atomic broadcast' : guarantees, ...rest].join('; ');
}
