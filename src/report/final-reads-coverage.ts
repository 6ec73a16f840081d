/**
 * Combines the final history reads of several runs, to find what at least one run tested and what no run tested. It
 * formats nothing.
 */

import { changeKinds } from '../contract/index.ts';
import type { RunResult } from '../run/index.ts';
import { uniqueTexts } from './totals.ts';

export function allFinalReadsOf(runs: readonly RunResult[]): NonNullable<RunResult['finalReads']>[] {
  return runs.flatMap(({ finalReads }) => finalReads ?? []);
}

/** Returns the kinds of change (edit, delete, kick) that no client in any run implements. */
export function undefinedChanges(runs: readonly RunResult[]): string[] {
  const allFinalReads = allFinalReadsOf(runs);
  return changeKinds.filter(
    (kind) =>
      allFinalReads.length > 0 && allFinalReads.every((finalReads) => finalReads.undefinedChanges.includes(kind)),
  );
}

/** Splits the server instances into those whose history at least one run read, and those that no run read. */
export function instanceCoverage(runs: readonly RunResult[]): { read: string[]; notRead: string[] } {
  const allFinalReads = allFinalReadsOf(runs);
  const read = uniqueTexts(allFinalReads.flatMap(({ instancesRead }) => instancesRead));
  const missed = uniqueTexts(allFinalReads.flatMap(({ instancesNotRead }) => instancesNotRead));
  const notRead = missed.filter((name) => !read.includes(name));
  return { read, notRead };
}

/**
 * Splits the servers into those that restarted in at least one run that tested persistence, and those that never did.
 */
export function restartCoverage(runs: readonly RunResult[]): { tested: string[]; others: string[] } {
  const allFinalReads = allFinalReadsOf(runs.filter(({ persistence }) => persistence === 'tested'));
  const tested = uniqueTexts(allFinalReads.flatMap(({ restarted }) => restarted));
  const others = uniqueTexts(allFinalReads.flatMap(({ notRestarted }) => notRestarted)).filter(
    (name) => !tested.includes(name),
  );
  return { tested, others };
}

/** Returns the shared volumes whose persistence was claimed but not tested, because they got no disk faults. */
export function sparedVolumes(runs: readonly RunResult[]): { volume: string; writers: string[] }[] {
  const claiming = runs.filter(({ persistence }) => persistence !== 'not-claimed');
  const spared = claiming.flatMap(({ finalReads }) => finalReads?.sparedVolumes ?? []);
  return uniqueTexts(spared.map(({ name }) => name)).map((volume) => {
    const writers = uniqueTexts(spared.flatMap(({ name, writers }) => (name === volume ? writers : [])));
    return { volume, writers };
  });
}
