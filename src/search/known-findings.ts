/** Matches findings with the scenario's `known`, finds stale entries, and suggests new ones. */
import { classesOfKind, isAbout } from '../chaos/index.ts';
import { type Judgement, nameOfKind, unwaivedKinds, type Waiver } from '../judge/index.ts';
import type { RunResult } from '../run/index.ts';
import { classOfFault } from '../scenario/fault-catalogue.ts';
import { faultClasses, type KnownFinding } from '../scenario/index.ts';
import type { Cell, TestCase } from './results.ts';

/** The indexes of the entries for this kind of finding in one of the cells. Without cells, in any. */
export function entriesFor(known: readonly KnownFinding[], kind: string, cells?: readonly Cell[]): readonly number[] {
  const matches = (entry: KnownFinding) =>
    entry.finding === nameOfKind(kind) && (cells?.some((cell) => isAbout(entry, cell)) ?? true);
  return known.flatMap((entry, index) => (matches(entry) ? index : []));
}

export function knownWaiver(known: readonly KnownFinding[], kind: string, cells?: readonly Cell[]): Waiver | null {
  const entries = entriesFor(known, kind, cells);
  return entries.length === 0 ? null : { by: 'known', entries };
}

type Situation = Cell & Judgement;

/**
 * The entries that no run has needed. An entry stays if one of its situations is open, or has a finding that may hide
 * the known one. `situations` is the whole plan.
 */
export function staleEntries(
  known: readonly KnownFinding[],
  situations: readonly Situation[],
  runs: readonly RunResult[],
): readonly KnownFinding[] {
  const waivers = runs.flatMap(({ findings }) => findings.map(({ waiver }) => waiver));
  const used = new Set(waivers.flatMap((waiver) => (waiver?.by === 'known' ? waiver.entries : [])));
  const isOpen = ({ verdict, questions }: Situation) =>
    verdict === 'violated' || questions.some(({ kind }) => kind !== 'no-effect');
  return known.filter((entry, index) => {
    const own = situations.filter((situation) => isAbout(entry, situation));
    return !used.has(index) && !own.some(isOpen);
  });
}

export type SuggestedEntry = Omit<KnownFinding, 'reason'>;

/** A finding of a random run, with the faults of that run after shrinking. */
export interface RandomFailure {
  readonly kind: string;
  readonly faults: RunResult['faults'];
}

/**
 * The entries that would accept the findings of a search. A finding of the plan gets an entry for its cell. A random
 * run has no cell, so its entry names the harshest class of its faults. Only such entries match the random runs of a
 * protocol, so a protocol gets them for its plan too.
 */
export function suggestedEntries(
  { known, hasPrograms }: TestCase,
  situations: readonly Situation[],
  random: readonly RandomFailure[],
): readonly SuggestedEntry[] {
  const ofPlan = situations
    .flatMap((cell) => unwaivedKinds(cell).map((kind) => ({ kind, cell })))
    .filter(({ kind, cell }) => entriesFor(known, kind, [cell]).length === 0)
    .map(({ kind, cell }): SuggestedEntry => {
      const faultClass = hasPrograms
        ? undefined
        : faultClasses.findLast((name) => classesOfKind(cell.kind).includes(name));
      if (faultClass !== undefined) return { finding: nameOfKind(kind), class: faultClass };
      return {
        finding: nameOfKind(kind),
        situation: cell.kind,
        ...(cell.program !== null && { program: cell.program }),
      };
    });
  const ofRandomRuns = random.flatMap(({ kind, faults }) => {
    const finding = nameOfKind(kind);
    const faultClass = faultClasses.findLast((name) =>
      [...faults.keys()].some((fault) => classOfFault(fault) === name),
    );
    const isCovered =
      ofPlan.some((entry) => entry.finding === finding) ||
      known.some((entry) => entry.finding === finding && entry.class === faultClass && entry.program === undefined);
    return faultClass === undefined || isCovered ? [] : { finding, class: faultClass };
  });
  return [...new Map([...ofPlan, ...ofRandomRuns].map((entry) => [JSON.stringify(entry), entry])).values()];
}
