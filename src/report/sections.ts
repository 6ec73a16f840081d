/** The labelled sections of a text report: guarantees, what the runs exercised, warnings and notes. */

import { escapeLineBreaks } from '../base/escape.ts';
import { getOrCreate } from '../base/maps.ts';
import { excuses, minOutageUs } from '../checker/index.ts';
import { changeKinds, completeGuarantees, isAtomicBroadcast } from '../contract/index.ts';
import type { Changes } from '../failures/changes.ts';
import type { Failure } from '../failures/failure.ts';
import { nameOfRun, type Percentiles, packetsPerBroadcast, type RunResult } from '../run/index.ts';
import { capacityLines } from './backlogs.ts';
import { commandLine } from './command.ts';
import { environmentLines } from './environment-text.ts';
import { excusedLines, guaranteesText, ledgerText, persistenceText } from './finding.ts';
import { type Colors, formatAverage, formatCount, pluralize, shortDuration } from './format.ts';
import { modelText } from './model-text.ts';
import { slownessLines } from './slowness.ts';

/** The longest line of a section, without its label. */
const maxColumns = 88;

const labelWidth = 11;

/**
 * Lists the activity of the runs, the coverage points that they never reached, and skipped checks. Counts of several
 * runs are added up; latencies are those of the slowest. `isComplete` adds the checks that were skipped because the
 * protocol does not report the events that they need.
 */
export function exercisedSections(runs: readonly RunResult[], colors: Colors, isComplete: boolean): string[] {
  const sum = (of: (run: RunResult) => number) => runs.reduce((total, run) => total + of(run), 0);
  const deliveries = sum((run) => run.deliveries);
  const reconnects = runs.filter((run) => run.reconnects.count > 0).map((run) => run.reconnects);
  const reconnectCount = reconnects.reduce((total, { count }) => total + count, 0);
  const figures = [
    broadcastsText(runs),
    `${pluralize(deliveries, 'delivery', 'deliveries')}${deliveries === 0 ? '' : `, ${latencySummary(runs.map(({ latencyUs }) => latencyUs))}`}`,
    packetsText(runs),
    ...outageLines(runs),
    ...capacityLines(runs.flatMap(({ backlogs }) => backlogs)),
    ...(reconnectCount === 0
      ? []
      : [`${pluralize(reconnectCount, 'client')} caught up after a disconnect, ${latencySummary(reconnects)}`]),
    `${shortDuration(sum((run) => run.virtualUs))} of virtual time, ${pluralize(
      sum((run) => run.events),
      'event',
    )}`,
  ];
  const sometimes = sumCounts(runs.map((run) => run.sometimes));
  return [
    ...section('checked', checkedLines(runs), colors.strong),
    ...section('exercised', figures, colors.strong),
    ...faultsSection(runs, colors),
    ...section('sometimes', wrapItems(formatCounts(sometimes)), colors.strong),
    ...section('never', neverLines(runs), colors.warn),
    ...section('unchecked', isComplete ? uniqueTexts(runs.flatMap((run) => run.skippedChecks)) : [], colors.warn),
    ...section('generated', runs.length === 1 ? generatedLines(runs[0]?.generatedScenario ?? {}) : [], colors.strong),
    ...remarkSections(runs, colors),
  ];
}

/** The short form of `exercisedSections`. It keeps each gap in coverage. */
export function briefSections(runs: readonly RunResult[], colors: Colors): string[] {
  return [
    ...section('checked', checkedLines(runs, false), colors.strong),
    ...section('exercised', [broadcastsText(runs)], colors.strong),
    ...faultsSection(runs, colors),
    ...section('never', neverLines(runs), colors.warn),
    ...remarkSections(runs, colors),
  ];
}

function broadcastsText(runs: readonly RunResult[]): string {
  const count = (outcome: keyof RunResult['outcomes']) =>
    formatCount(runs.reduce((total, { outcomes }) => total + outcomes[outcome], 0));
  const sent = runs.reduce((total, { broadcasts }) => total + broadcasts, 0);
  return `${pluralize(sent, 'broadcast')}: ${count('accepted')} confirmed, ${count('refused')} refused, ${count('unknown')} unknown`;
}

function neverLines(runs: readonly RunResult[]): string[] {
  const isUnreached = (name: string) => runs.every(({ sometimes }) => !sometimes.has(name));
  return wrapItems(runs[0]?.unreachedCoveragePoints.filter(isUnreached) ?? []);
}

/** `420 packets, 4 per broadcast or probe, and 96 heartbeats` */
function packetsText(runs: readonly RunResult[]): string {
  const sent = runs.reduce((total, { packets }) => total + packets.sent, 0);
  const heartbeats = runs.reduce((total, { packets }) => total + packets.heartbeats, 0);
  const average = packetsPerBroadcast(runs);
  return [
    pluralize(sent, 'packet'),
    ...(average === undefined ? [] : [`${formatAverage(average)} per broadcast or probe`]),
    ...(heartbeats === 0 ? [] : [`and ${pluralize(heartbeats, 'heartbeat')}`]),
  ].join(', ');
}

/** Facts that need attention whatever the verdict. */
export function remarkSections(runs: readonly RunResult[], colors: Colors): string[] {
  return [
    ...section('crashed', crashLines(runs), colors.warn),
    ...section('warning', uniqueTexts(runs.flatMap(({ warnings }) => warnings)), colors.warn),
    ...section('slow', slownessLines(runs), colors.warn),
    ...section('note', uniqueTexts([...runs.flatMap(({ notes }) => notes), ...missedFaults(runs)]), colors.warn),
  ];
}

/** How often each fault happened in all runs together. */
export function faultsSection(runs: readonly Pick<RunResult, 'faults'>[], colors: Colors): string[] {
  const counts = formatCounts(sumCounts(runs.map(({ faults }) => faults)));
  return section('faults', counts.length === 0 ? ['none'] : wrapItems(counts), colors.strong);
}

/** The name of a shared run would blame its first situation. */
function placeOf(run: RunResult): string {
  return run.planned.length > 1 ? `a run of ${run.planned.length} situations` : nameOfRun(run);
}

/** The slowest delivery and the longest outage, each with its situation or seed. Empty without a delivery. */
export function slowestLines(runs: readonly RunResult[]): string[] {
  if (runs.every(({ deliveries }) => deliveries === 0)) return [];
  const run = worstOf(runs, ({ latencyUs }) => latencyUs.max);
  const situation = run.situations.find(({ slowestDeliveryUs }) => slowestDeliveryUs === run.latencyUs.max);
  return [
    `slowest delivery ${shortDuration(run.latencyUs.max)} ${placeAmong(runs, run, situation)}`,
    ...outageLines(runs),
  ];
}

/** `after a fault, c2 got nothing for 2m (crashes/db)`. Empty without faults. One run of a seed needs no place. */
function outageLines(runs: readonly RunResult[]): string[] {
  if (runs.every(({ faults }) => faults.size === 0)) return [];
  const run = worstOf(runs, ({ counts }) => counts.longestOutage?.durationUs ?? 0);
  const outage = run.counts.longestOutage;
  if (outage === null) return [`after a fault, no receiver waited more than ${shortDuration(minOutageUs)}`];
  const subject = outage.receiver ?? 'the consumers';
  const text = `after a fault, ${subject} got nothing for ${shortDuration(outage.durationUs)}`;
  if (runs.length === 1 && run.planned.length === 0) return [text];
  const situation = run.situations.findLast(({ startUs }) => startUs <= outage.startUs);
  return [`${text} ${placeAmong(runs, run, situation)}`];
}

function worstOf(runs: readonly RunResult[], timeOf: (run: RunResult) => number): RunResult {
  return runs.reduce((worst, each) => (timeOf(each) > timeOf(worst) ? each : worst));
}

/** `(crashes/db)`, or `(chat, seed 7)` among several scenarios. Only the situations of the plan have a name of use. */
function placeAmong(runs: readonly RunResult[], run: RunResult, situation: { readonly name: string } | undefined) {
  const hasSeveralScenarios = runs.some(({ scenario }) => scenario !== run.scenario);
  const place = run.planned.length > 0 && situation !== undefined ? situation.name : placeOf(run);
  return hasSeveralScenarios ? `(${run.scenario}, ${place})` : `(${place})`;
}

const maxCrashLines = 4;

/**
 * The errors with which programs crashed by themselves, the most common first. Errors that differ in numbers are one.
 */
export function crashLines(runs: readonly RunResult[]): string[] {
  const byPattern = new Map<string, { readonly text: string; readonly runs: Set<RunResult> }>();
  for (const run of runs) {
    for (const { program, reason } of run.crashes) {
      const text = `${program}, by itself: ${reason}`;
      getOrCreate(byPattern, text.replace(/\d+/g, '#'), () => ({ text, runs: new Set<RunResult>() })).runs.add(run);
    }
  }
  const lines = [...byPattern.values()]
    .sort((one, other) => other.runs.size - one.runs.size)
    .map(({ text, runs: [first, ...others] }) => {
      const count = others.length === 0 ? '' : `${pluralize(others.length + 1, 'run')}, such as `;
      return runs.length === 1 ? text : `${text} (${count}${first && placeOf(first)})`;
    });
  const rest = lines.length > maxCrashLines ? [`and ${pluralize(lines.length - maxCrashLines, 'other error')}`] : [];
  return [...lines.slice(0, maxCrashLines), ...rest];
}

/** Lines with a label in the left margin. Empty if there are no lines. */
export function section(label: string, lines: readonly string[], color: (text: string) => string): string[] {
  return lines
    .map(escapeLineBreaks)
    .map((text, index) =>
      index === 0
        ? `  ${color(label)}${' '.repeat(Math.max(2, labelWidth + 1 - label.length))}${text}`
        : `${' '.repeat(labelWidth + 3)}${text}`,
    );
}

/** A list, wrapped between its items. */
export function wrapItems(items: readonly string[], separator = ',', columns = maxColumns): string[] {
  const lines: string[] = [];
  items.forEach((item, index) => {
    const text = index === items.length - 1 ? item : `${item}${separator}`;
    const last = lines.at(-1);
    if (last === undefined || last.length + 1 + text.length > columns) lines.push(text);
    else lines[lines.length - 1] = `${last} ${text}`;
  });
  return lines;
}

/** The guarantees, the model, and the gaps in coverage. `isVerbose` adds the ledger and the checks without a gap. */
export function checkedLines(runs: readonly RunResult[], isVerbose = true): string[] {
  const hasCleanRun = runs.some(({ findings }) => findings.length === 0);
  const isPass = hasCleanRun && runs.every(({ verdict }) => verdict !== 'violated');
  return [
    ...guaranteesLines(runs),
    ...uniqueTexts(runs.map((run) => `model: ${modelText(run)}`)),
    deadlineText(runs.flatMap(({ deliveryDeadlineUs }) => deliveryDeadlineUs ?? [])),
    // The report of a single failure has its own counts.
    ...(runs.length > 1 || hasCleanRun ? ledgerLines(runs, isVerbose) : []),
    ...(isPass ? auditLines(runs, isVerbose) : []),
    ...uncheckedEntryLines(runs),
  ].filter(Boolean);
}

function ledgerLines(runs: readonly RunResult[], isVerbose: boolean): string[] {
  const excused = runs.flatMap(({ counts }) => counts.excused);
  if (isVerbose) return [ledgerText(runs.map(({ counts }) => counts.ledger)), ...excusedLines(excused)];
  return excusedLines(excused.filter(({ reason }) => excuses[reason].state !== 'not owed'));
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

function auditLines(runs: readonly RunResult[], isVerbose: boolean): string[] {
  const audits = runs.flatMap(({ audit }) => audit ?? []);
  // A limit ends the audit too, and no reader is to blame.
  const uncheckedCount = runs.filter(({ audit, limit }) => audit?.isHistoryUnchecked && limit === null).length;
  return [
    persistenceText(runs.map(({ persistence }) => persistence)) + untestedServersText(runs),
    ...sparedVolumeLines(runs),
    uncheckedCount > 0 ? `history not checked${inRuns(uncheckedCount, runs)}: ${uncheckedHistoryText}` : '',
    copiesText(runs, isVerbose),
    ...changeLines(runs, isVerbose),
    auditCrashText(runs, isVerbose),
    isVerbose && audits.length > 0
      ? `waited ${rangeText(audits.map(({ quietUs }) => quietUs))} for late duplicates`
      : '',
  ];
}

/** Says which changes were tested, and which could not be. */
function changeLines(runs: readonly RunResult[], isVerbose: boolean): string[] {
  const audits = runs.flatMap(({ audit }) => audit ?? []);
  const nouns = { edit: 'edit', delete: 'deletion', kick: 'removal' };
  const confirmed = changeKinds.flatMap((kind) => {
    const count = runs.reduce((sum, { confirmedChanges }) => sum + confirmedChanges[kind], 0);
    return count === 0 ? [] : pluralize(count, nouns[kind]);
  });
  const lacking = changeKinds.filter(
    (kind) => audits.length > 0 && audits.every((audit) => audit.undefinedChanges.includes(kind)),
  );
  // An unanswered comparison is an open question, with its own remedy.
  const stated = audits.filter(({ states }) => states !== 'none' && states !== 'unanswered');
  const compared = stated.filter(({ states }) => states === 'compared');
  const state =
    compared.length > 0 ? `state compared between devices${inRuns(compared.length, runs)}` : uncomparedStateText;
  return [
    isVerbose && confirmed.length > 0 ? `confirmed changes: ${confirmed.join(', ')}` : '',
    lacking.length > 0 ? `not tested, because no client defines it: ${lacking.join(', ')}` : '',
    stated.length > 0 && (isVerbose || compared.length === 0) ? state : '',
  ];
}

const uncomparedStateText = 'state not compared: that needs a history or `devices`, and a run without findings';

const uncheckedHistoryText =
  'a new client got no old message, or a list with only the newest; load all pages and report `fromStart`, or claim `history: N`';

function inRuns(count: number, runs: readonly RunResult[]): string {
  return count === runs.length ? '' : ` in ${count} of ${runs.length} runs`;
}

/** A copy counts as not read if no run has read it. */
function copiesText(runs: readonly RunResult[], isVerbose: boolean): string {
  const audits = runs.flatMap(({ audit }) => audit ?? []);
  const read = uniqueTexts(audits.flatMap(({ copiesRead }) => copiesRead));
  const missed = uniqueTexts(audits.flatMap(({ copiesNotRead }) => copiesNotRead));
  const notRead = missed.filter((name) => !read.includes(name));
  return [
    isVerbose && read.length > 0 ? `copies read one by one: ${read.join(', ')}` : '',
    notRead.length > 0 ? `copies not read: ${notRead.join(', ')}` : '',
  ]
    .filter(Boolean)
    .join('; ');
}

function auditCrashText(runs: readonly RunResult[], isVerbose: boolean): string {
  const count = runs.filter(({ audit }) => audit?.hasCrashedServers).length;
  if (count > 0) return isVerbose ? `history read again after a crash of all servers${inRuns(count, runs)}` : '';
  const couldCrash = ({ audit, generatedScenario, guarantees }: RunResult) => {
    const claimsDurableHistory = guarantees.persisted && guarantees.history !== 'none';
    return claimsDurableHistory && audit !== null && generatedScenario !== null;
  };
  return runs.some(couldCrash) ? 'history not read again after a crash of all servers' : '';
}

function untestedServersText(runs: readonly RunResult[]): string {
  const audits = runs.filter(({ persistence }) => persistence === 'tested').flatMap(({ audit }) => audit ?? []);
  const tested = uniqueTexts(audits.flatMap(({ restarted }) => restarted));
  const others = uniqueTexts(audits.flatMap(({ notRestarted }) => notRestarted)).filter(
    (name) => !tested.includes(name),
  );
  return others.length === 0 ? '' : ` only for ${tested.join(', ')}: ${others.join(', ')} did not restart`;
}

function sparedVolumeLines(runs: readonly RunResult[]): string[] {
  const claiming = runs.filter(({ persistence }) => persistence !== 'not-claimed');
  const spared = claiming.flatMap(({ audit }) => audit?.sparedVolumes ?? []);
  return uniqueTexts(spared.map(({ name }) => name)).map((volume) => {
    const writers = uniqueTexts(spared.flatMap(({ name, writers }) => (name === volume ? writers : [])));
    return `persistence was not tested for the volume ${volume}: it has several writers (${writers.join(', ')}), so disk faults spare it`;
  });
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

function latencySummary(quantiles: readonly Percentiles[]): string {
  const slowest = shortDuration(Math.max(...quantiles.map(({ max }) => max)));
  const [only] = quantiles;
  if (quantiles.length > 1 || only === undefined) return `the slowest after ${slowest}`;
  return `half within ${shortDuration(only.p50)}, 99% within ${shortDuration(only.p99)}, all within ${slowest}`;
}

/** If there is only one run, its planned faults that never happened. For several, their common verdict reports this. */
function missedFaults(runs: readonly RunResult[]): string[] {
  const [run] = runs;
  if (runs.length !== 1 || run === undefined || run.verdict !== 'held') return [];
  const names = run.unmet
    .filter(({ kind }) => ['fault-rule', 'outside-model', 'fault-setting'].includes(kind))
    .map(({ name }) => name);
  return names.length === 0 ? [] : [`with this seed these faults never happened: ${names.join(', ')}`];
}

const generatedSections = [
  'topology',
  'settings',
  'network',
  'disk',
  'clocks',
  'workload',
  'phases',
  'operations',
  'faults',
];

/** The main sections of a scenario that `chaos` generated, as YAML. */
function generatedLines(scenario: NonNullable<RunResult['generatedScenario']>): string[] {
  return generatedSections.flatMap((key) => {
    const value = key === 'workload' ? generatedWorkload(scenario[key]) : scenario[key];
    if (value === undefined) return [];
    // Each fault of a random run has `at-least: 0` (it need not happen), so that key is left out.
    if (Array.isArray(value))
      return [`${key}:`, ...value.map(({ 'at-least': _, ...entry }) => `  - ${flowYaml(entry)}`)];
    return wrapItems(`${key}: ${flowYaml(value)}`.split(', ')).map((line, nth) => (nth === 0 ? line : `  ${line}`));
  });
}

/**
 * Leaves out two keys that only switch a default off: `refused: 100%` (no limit on refused messages) and `broadcasts:
 * 0` (no random messages).
 */
function generatedWorkload(workload: unknown = {}): object | undefined {
  const isOff = (key: string, value: unknown) =>
    (key === 'refused' && value === '100%') || (key === 'broadcasts' && value === 0);
  const entries = Object.entries(workload as object).filter(([key, value]) => !isOff(key, value));
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

function flowYaml(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowYaml).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const entries = Object.entries(value).map(([key, item]) => `${key}: ${flowYaml(item)}`);
  return `{ ${entries.join(', ')} }`;
}

export function formatCounts(counts: ReadonlyMap<string, number>): string[] {
  return [...counts].map(([name, count]) => `${name} ${formatCount(count)}`);
}

export function sumCounts(maps: readonly ReadonlyMap<string, number>[]): ReadonlyMap<string, number> {
  const total = new Map<string, number>();
  for (const counts of maps) {
    for (const [name, count] of counts) total.set(name, (total.get(name) ?? 0) + count);
  }
  return new Map([...total].sort(([a], [b]) => (a < b ? -1 : 1)));
}

function uniqueTexts(texts: readonly string[]): string[] {
  return [...new Set(texts)];
}

/** Differences between the code that wrote a failure file and the current code. */
export interface ChangesSinceRecording extends Changes {
  readonly failure: Pick<Failure, 'toolVersion'>;
  /** Name and version of this tutti. */
  readonly toolVersion: string;
}

const maxChangedFiles = 3;

/** `file` is the failure file. */
export function changesSinceRecordingSection(changes: ChangesSinceRecording, file: string, colors: Colors): string[] {
  const { failure, isChanged, changedScenario, toolVersion } = changes;
  const entries = new Map(changes.changedEntries.map(({ path, change }) => [path, `${path} is ${change}`]));
  const paths = [...changes.changedFiles.filter((path) => !entries.has(path)), ...entries.values()];
  const more = paths.length > maxChangedFiles ? ` and ${paths.length - maxChangedFiles} more` : '';
  const names = paths.length === 0 ? '' : `: ${paths.slice(0, maxChangedFiles).join(', ')}${more}`;
  const lines = isChanged ? [`the code under test has changed since the file was written${names}`] : [];
  lines.push(...environmentLines(changes));
  if (changedScenario !== undefined) {
    const keys = changedScenario.sections.map((key) => `\`${key}\``).join(', ');
    lines.push(
      `${changedScenario.file} now differs in ${keys}, but this run used the scenario stored in the failure file`,
      `to test the change, and keep a regression if it is a fix: ${commandLine({ command: 'keep', file })}`,
    );
  }
  if (failure.toolVersion !== toolVersion)
    lines.push(`the file was written by ${failure.toolVersion}; this is ${toolVersion}`);
  return section('changed', lines, colors.warn);
}
