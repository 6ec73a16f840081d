/**
 * An entry is a key with a set of fault classes, such as "lost after power-loss". A search reports entries, and a line
 * of `known` or a failure file stands for one. `covers` is the only rule that matches findings to them. A line of
 * `known` may also have a scope, which `isInScope` checks.
 */

import { byTimestamp, describeStatus } from '../checker/index.ts';
import { type FindingKey, isSameKey } from '../contract/finding-key.ts';
import type { FaultClass } from '../scenario/index.ts';
import type { FaultSet, KnownScope } from '../scenario/known.ts';
import { type Finding, isUnwaived, type Judgement, type ScopeFacts } from './verdict.ts';

export interface EntryId {
  readonly key: FindingKey;
  /** `any` covers each finding with the key. The entries of a search never have it. */
  readonly faults: FaultSet | 'any';
}

/**
 * Whether the finding has the entry's key, and all the entry's classes preceded it. "No fault" is a class of its own,
 * because a harmless bug that needs no fault would otherwise hide every loss after a crash.
 */
export function covers(entry: EntryId, finding: Pick<Finding, 'key' | 'faults'>): boolean {
  if (!isSameKey(entry.key, finding.key)) return false;
  if (entry.faults === 'any') return true;
  if (entry.faults.length === 0) return finding.faults.length === 0;
  return entry.faults.every((faultClass) => hasClass(finding.faults, faultClass));
}

/** A POSIX power loss counts as a power loss too, because it may lose everything that ext4 loses. */
function hasClass(faults: FaultSet, faultClass: FaultClass): boolean {
  return faults.includes(faultClass) || (faultClass === 'power-loss' && faults.includes('posix-power-loss'));
}

/** `at` needs at least one fault, so that a line about the faults of one program never accepts a loss without a fault. */
export function isInScope({ at, served }: KnownScope, finding: ScopeFacts): boolean {
  if (served !== undefined && served !== finding.served) return false;
  if (at === undefined) return true;
  const { hits = [] } = finding;
  return hits.length > 0 && hits.every((groups) => groups.some((group) => at.includes(group)));
}

/** Whether the scope of a line excludes a recorded finding. An old file lacks the facts, so no scope excludes it. */
export function excludes(scope: KnownScope | undefined, recorded: ScopeFacts): boolean {
  return scope !== undefined && recorded.hits !== undefined && !isInScope(scope, recorded);
}

export function scopeOfWaiver({ waiver }: Pick<Finding, 'waiver'>): KnownScope | undefined {
  return waiver?.by === 'known' ? waiver.scope : undefined;
}

/**
 * Selects the findings of one judged run that count toward entries, including waived ones. A certain consequence shows
 * no further bug. After a broken invariant or contract anything may go wrong, so later findings count only if that
 * breach is waived.
 */
export function findingsWithEntry(findings: readonly Finding[]): readonly Finding[] {
  const own = findings.filter(({ causedBy }) => !causedBy?.isCertain);
  const breaches = own.filter(({ isBreach, waiver }) => isBreach && waiver === null);
  return own.filter((finding) => breaches.every((breach) => byTimestamp(finding, breach) <= 0));
}

/** The findings with an entry that fail the run. */
export function findingsToReport({ findings }: Pick<Judgement, 'findings'>): readonly Finding[] {
  return findingsWithEntry(findings).filter(isUnwaived);
}

/**
 * Whether the entry covers one of the findings. A finding after a breach counts too, since a breach is no fix. An
 * accepted finding does not count if the scope of its line tells it from the entry:
 *
 * 1. `known` accepts "lost after crashes" at db.
 * 2. A search finds "lost after crashes" at api, and the user fixes that bug.
 * 3. The run of that failure also crashes db, and still loses a message there. That is not the recorded finding.
 */
export function occursIn({ findings }: Pick<Judgement, 'findings'>, entry: EntryId & ScopeFacts): boolean {
  const own = findings.filter((finding) => !finding.causedBy?.isCertain && covers(entry, finding));
  return own.some((finding) => !excludes(scopeOfWaiver(finding), entry));
}

/** `lost after power-loss`, `not delivered without a fault`, `api threw in parse with exit code 1 after crashes`. */
export function nameOfEntry({ key, faults }: EntryId): string {
  const words = [key.name.replaceAll('-', ' ')];
  if (key.program !== undefined) words.unshift(key.program);
  if (key.function !== undefined) words.push(`in ${key.function}`);
  if (key.status !== undefined) words.push(describeStatus(key.status));
  return `${words.join(' ')} ${describeFaults(faults)}`;
}

export function describeFaults(faults: EntryId['faults']): string {
  if (faults === 'any') return 'with or without faults';
  return faults.length === 0 ? 'without a fault' : `after ${faults.join('+')}`;
}
