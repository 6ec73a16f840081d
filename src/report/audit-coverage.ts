/** Combines the audits of several runs into what they have tested together, and what none has. It formats nothing. */

import { changeKinds } from '../contract/index.ts';
import type { RunResult } from '../run/index.ts';
import { uniqueTexts } from './totals.ts';

export function auditsOf(runs: readonly RunResult[]): NonNullable<RunResult['audit']>[] {
  return runs.flatMap(({ audit }) => audit ?? []);
}

/** The kinds of change that no client of any run defines. */
export function undefinedChanges(runs: readonly RunResult[]): string[] {
  const audits = auditsOf(runs);
  return changeKinds.filter(
    (kind) => audits.length > 0 && audits.every((audit) => audit.undefinedChanges.includes(kind)),
  );
}

/** A copy counts as not read if no run has read it. */
export function copyCoverage(runs: readonly RunResult[]): { read: string[]; notRead: string[] } {
  const audits = auditsOf(runs);
  const read = uniqueTexts(audits.flatMap(({ copiesRead }) => copiesRead));
  const missed = uniqueTexts(audits.flatMap(({ copiesNotRead }) => copiesNotRead));
  const notRead = missed.filter((name) => !read.includes(name));
  return { read, notRead };
}

/** The servers that restarted in some run that tested persistence, and the others. */
export function restartCoverage(runs: readonly RunResult[]): { tested: string[]; others: string[] } {
  const audits = auditsOf(runs.filter(({ persistence }) => persistence === 'tested'));
  const tested = uniqueTexts(audits.flatMap(({ restarted }) => restarted));
  const others = uniqueTexts(audits.flatMap(({ notRestarted }) => notRestarted)).filter(
    (name) => !tested.includes(name),
  );
  return { tested, others };
}

/** The volumes that disk faults have spared, in runs that claim persistence. */
export function sparedVolumes(runs: readonly RunResult[]): { volume: string; writers: string[] }[] {
  const claiming = runs.filter(({ persistence }) => persistence !== 'not-claimed');
  const spared = claiming.flatMap(({ audit }) => audit?.sparedVolumes ?? []);
  return uniqueTexts(spared.map(({ name }) => name)).map((volume) => {
    const writers = uniqueTexts(spared.flatMap(({ name, writers }) => (name === volume ? writers : [])));
    return { volume, writers };
  });
}
