/**
 * Tests which faults a finding needs, with control runs: repetitions of the original run that keep only some fault
 * classes. This file chooses the control runs and evaluates their results, and the caller executes them. Results are
 * cached, so all findings of a run share them.
 */
import { getOrCreate } from '../base/maps.ts';
import { isSameKey } from '../contract/finding-key.ts';
import type { MessageId } from '../contract/index.ts';
import { distinctClasses } from '../scenario/control.ts';
import type { FaultClass } from '../scenario/index.ts';
import { isMoreFrequent } from './samples.ts';
import type { Finding } from './verdict.ts';

export type Classes = readonly FaultClass[];

export interface Control {
  readonly classes: Classes;
  readonly skippedTests: readonly string[];
  /**
   * Selects the seed of the control run. 0 reuses the random decisions of the original run, and any other number gives
   * a different seed.
   */
  readonly variation: number;
}

export interface ControlResult {
  readonly findings: readonly Finding[];
  /** The send time of each message, except probe messages. May be empty if the run has no findings. */
  readonly sentUs: ReadonlyMap<MessageId, number>;
  /** Whether the run ended at a limit, such as the event limit, and therefore proves nothing. */
  readonly isCutOff: boolean;
}

export interface OriginalRun extends ControlResult {
  /** The fault classes that the run schedules outside of its tests. */
  readonly classes: Classes;
  /** The run's tests, each with the fault classes that it schedules. `startUs` is infinite if the test never began. */
  readonly tests: readonly { readonly name: string; readonly startUs: number; readonly classes: Classes }[];
}

/**
 * Which tests a control run executes. `related` skips a test if none of its fault classes is enabled in the control
 * run, unless the test is involved in a relevant finding (see `#unrelatedTo`).
 */
type Scope = 'related' | 'all';

const variationCount = 8;

export function isSubset(some: Classes, all: Classes): boolean {
  return some.every((faultClass) => all.includes(faultClass));
}

export class ControlRuns {
  readonly #original: OriginalRun;
  readonly #execute: (control: Control) => ControlResult;
  readonly #results = new Map<string, ControlResult>();

  constructor(original: OriginalRun, execute: (control: Control) => ControlResult) {
    this.#original = original;
    this.#execute = execute;
  }

  /**
   * The most likely causes of a finding: the fault classes of the test that it is attributed to, and those of the test
   * that was running when it was detected.
   */
  nearbyClassesOf({ test, atUs, faults }: Finding): readonly Classes[] {
    const names = new Set([test, this.#testAt(atUs)]);
    return [...names].map((name) => this.#classesIn([name]).filter((faultClass) => faults.includes(faultClass)));
  }

  /**
   * Repeats the run with only these fault classes. Returns its findings that have the same key as `finding`, and also
   * the same test or a common message.
   */
  similarTo(finding: Finding, classes: Classes): readonly Finding[] | 'cut-off' {
    const control = this.#run(classes, [], 0);
    return control.isCutOff ? 'cut-off' : similarIn(control, finding);
  }

  /**
   * Whether the finding recurs for the same messages if only these fault classes are injected. The messages matter
   * because one finding may combine two bugs:
   *
   * 1. A power loss destroys m1.
   * 2. A deploy loses m2.
   * 3. The control run without the deploy loses m1. That does not explain m2.
   *
   * So each message must be affected again. In a test that has kept all its faults, one affected message is enough.
   * Probe messages are interchangeable, because timing decides which of them a run sends.
   */
  recurs(finding: Finding, classes: Classes, scope: Scope): boolean {
    const control = this.#run(classes, scope === 'all' ? [] : this.#unrelatedTo(finding, classes), 0);
    const similar = similarIn(control, finding);
    if (control.isCutOff || similar.length === 0) return false;
    const again = new Set(similar.flatMap(messagesOf));
    const hasProbe = (ids: readonly MessageId[], { sentUs }: ControlResult) => ids.some((id) => !sentUs.has(id));
    if (hasProbe(messagesOf(finding), this.#original) && !hasProbe([...again], control)) return false;
    return [...this.#messagesByTest(finding)].every(([test, messages]) => {
      if (!messages.some((id) => again.has(id))) return false;
      const hasAllFaults = test !== null && isSubset(this.#classesIn([test, finding.test]), classes);
      return hasAllFaults || messages.every((id) => again.has(id) || !control.sentUs.has(id));
    });
  }

  /**
   * Whether the given fault classes cause the finding about as often as all fault classes do. One rerun is not enough,
   * because removing a fault shifts the timing, so a race may hit another message or none. So several seeds each run
   * twice: with only `classes`, and with all classes. Returns true if the finding recurs with `classes`, and the runs
   * with all classes are not significantly worse.
   */
  recursAboutAsOften(finding: Finding, classes: Classes): boolean {
    const skipped = this.#unrelatedTo(finding, classes);
    const allClasses = this.#classesWithout(skipped);
    const variations = Array.from({ length: variationCount }, (_, index) => index + 1);
    const harmIn = (result: ControlResult) =>
      similarIn(result, finding).reduce((sum, similar) => sum + Math.max(1, messagesOf(similar).length), 0);
    const hasFinding = (result: ControlResult) => !result.isCutOff && harmIn(result) > 0;
    if (!variations.some((nth) => hasFinding(this.#run(classes, skipped, nth)))) return false;
    if (isSubset(allClasses, classes)) return true;
    let worse = 0;
    let better = 0;
    for (const nth of variations) {
      const control = this.#run(classes, skipped, nth);
      const withAll = this.#run(allClasses, skipped, nth);
      if (control.isCutOff || withAll.isCutOff) return false;
      if (harmIn(withAll) > harmIn(control)) worse++;
      if (harmIn(withAll) < harmIn(control)) better++;
      // Stop once the remaining seeds cannot change the answer.
      const remaining = variationCount - nth;
      if (isClearlyMore(worse, better + remaining)) return false;
      if (!isClearlyMore(worse + remaining, better)) break;
    }
    return true;
  }

  #run(kept: Classes, skippedTests: readonly string[], variation: number): ControlResult {
    const planned = this.#classesWithout(skippedTests);
    const isUnchanged = isSubset(planned, kept) && skippedTests.length === 0;
    if (isUnchanged && variation === 0) return this.#original;
    const control = { classes: planned.filter((each) => kept.includes(each)), skippedTests, variation };
    return getOrCreate(this.#results, JSON.stringify(control), () => this.#execute(control));
  }

  /** Returns the tests that a control run can skip. The first test always runs, because it connects the clients. */
  #unrelatedTo(finding: Finding, kept: Classes): readonly string[] {
    const { tests, findings } = this.#original;
    const withFault = tests.filter(({ classes }) => classes.some((each) => kept.includes(each)));
    const names = new Set<string | null>(withFault.map(({ name }) => name));
    const ofFindings = findings.map((each) => this.#testsOf(each));
    const shared = ofFindings.filter((own) => own.some((name) => names.has(name))).flat();
    const related = new Set([tests[0]?.name, ...names, ...shared, ...this.#testsOf(finding)]);
    return tests.map(({ name }) => name).filter((name) => !related.has(name));
  }

  #testsOf(finding: Finding): readonly (string | null)[] {
    return [finding.test, ...this.#messagesByTest(finding).keys()];
  }

  #messagesByTest(finding: Finding): ReadonlyMap<string | null, readonly MessageId[]> {
    const groups = new Map<string | null, MessageId[]>();
    for (const id of messagesOf(finding)) {
      const sentUs = this.#original.sentUs.get(id);
      if (sentUs !== undefined) getOrCreate(groups, this.#testAt(sentUs), () => []).push(id);
    }
    return groups;
  }

  #testAt(atUs: number): string | null {
    return this.#original.tests.findLast(({ startUs }) => startUs <= atUs)?.name ?? null;
  }

  #classesWithout(skipped: readonly string[]): Classes {
    return this.#classesIn(this.#original.tests.map(({ name }) => name).filter((name) => !skipped.includes(name)));
  }

  #classesIn(names: readonly (string | null)[]): Classes {
    const tests = this.#original.tests.filter(({ name }) => names.includes(name));
    return distinctClasses([this.#original, ...tests].flatMap(({ classes }) => classes));
  }
}

function similarIn({ findings }: ControlResult, finding: Finding): readonly Finding[] {
  const messages = new Set(messagesOf(finding));
  return findings.filter((other) => {
    if (!isSameKey(other.key, finding.key)) return false;
    // A fault class that the original run injected only after the finding cannot be its cause.
    if (!isSubset(other.faults, finding.faults)) return false;
    return other.test === finding.test || messagesOf(other).some((id) => messages.has(id));
  });
}

function messagesOf({ affectedMessageIds, messageId }: Finding): readonly MessageId[] {
  return affectedMessageIds ?? (messageId === undefined ? [] : [messageId]);
}

function isClearlyMore(hits: number, otherHits: number): boolean {
  return isMoreFrequent({ hits, runs: variationCount }, { hits: otherHits, runs: variationCount });
}
