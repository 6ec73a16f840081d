/** Combines the final reads of several runs into what they have tested together, and what none has. It formats nothing. */

import { changeKinds } from '../contract/index.ts';
import type { RunResult } from '../run/index.ts';
import { uniqueTexts } from './totals.ts';

export function allFinalReadsOf(runs: readonly RunResult[]): NonNullable<RunResult['finalReads']>[] {
  return runs.flatMap(({ finalReads }) => finalReads ?? []);
}

/** The kinds of change that no client of any run defines. */
export function undefinedChanges(runs: readonly RunResult[]): string[] {
  const allFinalReads = allFinalReadsOf(runs);
  return changeKinds.filter(
    (kind) =>
      allFinalReads.length > 0 && allFinalReads.every((finalReads) => finalReads.undefinedChanges.includes(kind)),
  );
}

/** An instance counts as not read if no run has read it. */
export function instanceCoverage(runs: readonly RunResult[]): { read: string[]; notRead: string[] } {
  const allFinalReads = allFinalReadsOf(runs);
  const read = uniqueTexts(allFinalReads.flatMap(({ instancesRead }) => instancesRead));
  const missed = uniqueTexts(allFinalReads.flatMap(({ instancesNotRead }) => instancesNotRead));
  const notRead = missed.filter((name) => !read.includes(name));
  return { read, notRead };
}

/** The servers that restarted in some run that tested persistence, and the others. */
export function restartCoverage(runs: readonly RunResult[]): { tested: string[]; others: string[] } {
  const allFinalReads = allFinalReadsOf(runs.filter(({ persistence }) => persistence === 'tested'));
  const tested = uniqueTexts(allFinalReads.flatMap(({ restarted }) => restarted));
  const others = uniqueTexts(allFinalReads.flatMap(({ notRestarted }) => notRestarted)).filter(
    (name) => !tested.includes(name),
  );
  return { tested, others };
}

/** The volumes that disk faults have spared, in runs that claim persistence. */
export function sparedVolumes(runs: readonly RunResult[]): { volume: string; writers: string[] }[] {
  const claiming = runs.filter(({ persistence }) => persistence !== 'not-claimed');
  const spared = claiming.flatMap(({ finalReads }) => finalReads?.sparedVolumes ?? []);
  return uniqueTexts(spared.map(({ name }) => name)).map((volume) => {
    const writers = uniqueTexts(spared.flatMap(({ name, writers }) => (name === volume ? writers : [])));
    return { volume, writers };
  });
}
