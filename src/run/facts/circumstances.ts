/** Finds the situation that a finding belongs to, and the classes of faults under which it struck. */
import type { Operation, Violation } from '../../contract/index.ts';
import { type FaultClass, faultClasses } from '../../faults/index.ts';
import { classOfFault } from '../../scenario/fault-catalogue.ts';
import type { Execution } from '../execution.ts';
import { auditCrashName } from '../result.ts';
import { disksOf } from '../signature.ts';

/** A situation, from its start to that of the next one. */
interface Period {
  readonly name: string;
  readonly startUs: number;
  readonly endUs: number;
  /** The names of its faults. */
  readonly faults: readonly string[];
}

type Moment = Pick<Violation, 'event' | 'atUs'>;

const never = Number.POSITIVE_INFINITY;

/** These faults may damage files, and only a later restart shows that. */
const storageClasses: readonly FaultClass[] = ['power-loss', 'posix-power-loss', 'disk-errors'];

export class Circumstances {
  readonly #execution: Execution;
  readonly #periods: readonly Period[];
  /** The operations that are faults. No counter has them. */
  readonly #operations: readonly { readonly atUs: number; readonly kind: Operation['kind'] }[];

  constructor(execution: Execution) {
    const { situations, performedOperations } = execution.phases;
    this.#execution = execution;
    this.#periods = situations.results().map(({ name, startUs, faults }, index, all) => ({
      name,
      startUs,
      endUs: all[index + 1]?.startUs ?? never,
      faults: [...faults.keys()],
    }));
    this.#operations = performedOperations
      .map(({ atUs, operation: { kind } }) => ({ atUs, kind }))
      .filter(({ kind }) => kind === 'disconnect' || kind === 'command');
  }

  /** Null without situations, and before the first. */
  situationOf(violation: Violation, shown: Moment = violation): string | null {
    const period = this.#periodOf(violation);
    if (period === undefined) return null;
    return this.#isOfAuditCrash(violation, shown) ? auditCrashName : period.name;
  }

  /** A waiver of crashes must not accept the damage that the audit's crash has only uncovered. */
  faultsOf(violation: Violation, shown: Moment = violation): readonly FaultClass[] {
    if (!this.#isOfAuditCrash(violation, shown)) return this.#ownFaultsOf(violation, shown);
    const ofStorage = this.#classesBefore(shown).filter((faultClass) => storageClasses.includes(faultClass));
    return ofStorage.length > 0 ? ofStorage : ['crashes'];
  }

  /** That of its message, or else of its moment. */
  #periodOf(violation: Violation): Period | undefined {
    const atUs = this.#destroyedUsOf(violation) ?? this.#messageOf(violation)?.sentUs ?? violation.atUs;
    return this.#periodAt(atUs);
  }

  /**
   * Those of its situation. If that has none, those of all faults before the finding showed. A `state` is compared only
   * at the end, so any earlier fault may be its cause.
   */
  #ownFaultsOf(violation: Violation, shown: Moment): readonly FaultClass[] {
    const situation = violation.check === 'state-differs' ? undefined : this.#periodOf(violation);
    const ofSituation = situation === undefined ? [] : this.#classesIn(situation);
    if (ofSituation.length > 0) {
      const ofRepetition = this.#classesOfRepetition(violation);
      return faultClasses.filter((faultClass) => ofSituation.includes(faultClass) || ofRepetition.includes(faultClass));
    }
    return this.#classesBefore(shown);
  }

  #classesBefore(shown: Moment): readonly FaultClass[] {
    const { simulator, scenario } = this.#execution;
    const earlier = [...simulator.counters.firstEvents].filter(([, event]) => event <= shown.event);
    const hasWrongClocks = scenario.clocks.skewUs > 0 || scenario.clocks.driftPpm > 0;
    const faults = [...earlier.map(([name]) => name), ...(hasWrongClocks ? ['clock-skew'] : [])];
    return this.#classesIn({ startUs: 0, endUs: shown.atUs + 1, faults });
  }

  /** The time of the fault that has taken a delivered message from the history. A replica's disk may still have it. */
  takenUsOf(violation: Violation): number | undefined {
    const { messages, history } = this.#execution.checker;
    const message = this.#messageOf(violation);
    if (violation.kind !== 'lost' || message?.firstReceiver === undefined) return undefined;
    const fate = disksOf(this.#execution)?.fateOf(message.id);
    if (fate?.state === 'power-loss' || fate?.state === 'disk-lost') return fate.atUs;
    const takenSeq = messages.historyLosses.takenSeqOf(message) ?? never;
    return takenSeq === never ? undefined : history.moments.of(takenSeq).atUs;
  }

  /**
   * When a replica overwrote the message, or a fault took it from all disks or from the copy that lacks it. Until then,
   * the message was fine.
   */
  #destroyedUsOf(violation: Violation): number | undefined {
    const { check, nodes, messageId = '' } = violation;
    if (check === 'overwritten') return violation.atUs;
    if (violation.kind !== 'lost') return undefined;
    const disks = disksOf(this.#execution);
    const copy = this.#isAtNewReader(violation) ? nodes[1] : undefined;
    const lossAtCopy = copy === undefined ? undefined : disks?.lossAt(copy, messageId);
    if (lossAtCopy !== undefined) return lossAtCopy.atUs;
    const takenUs = this.takenUsOf(violation);
    const isStored = takenUs !== undefined && disks?.fateOf(messageId)?.state === 'stored';
    return isStored ? undefined : takenUs;
  }

  #periodAt(atUs: number): Period | undefined {
    return this.#periods.findLast(({ startUs }) => startUs <= atUs);
  }

  /** A member may get a message again in a later situation. The cause is then either a timer, or a fault of that one. */
  #classesOfRepetition(violation: Violation): readonly FaultClass[] {
    const period = this.#periodAt(violation.atUs);
    const isAtMember = violation.kind === 'duplicated' && !this.#isAtNewReader(violation);
    return isAtMember && period !== undefined ? this.#classesIn(period) : [];
  }

  #isAtNewReader({ nodes }: Violation): boolean {
    return this.#execution.simulator.standbyNodes.some(({ id }) => id === nodes[0]);
  }

  /** An operator's command has no class of its own. It counts as a deploy only alone, so that it widens no waiver. */
  #classesIn({ startUs, endUs, faults }: Omit<Period, 'name'>): readonly FaultClass[] {
    const operations = this.#operations.filter(({ atUs }) => startUs <= atUs && atUs < endUs).map(({ kind }) => kind);
    const struck = new Set([...new Set([...faults, ...operations])].map(classOfFault));
    const classes = faultClasses.filter((faultClass) => struck.has(faultClass));
    return classes.length === 0 && operations.includes('command') ? ['deploys'] : classes;
  }

  /**
   * Whether only the audit's crash shows the finding, and no fault of its message explains it:
   *
   * 1. The write of m1 fails, and the server keeps m1 in memory. The server writes m2 to its disk.
   * 2. The audit crashes the server, and a new reader gets neither message.
   * 3. The loss of m1 belongs to the failed write. The loss of m2 belongs to the audit's crash.
   */
  #isOfAuditCrash(violation: Violation, shown: Moment): boolean {
    const { firstCrashUs } = this.#execution.phases.audit;
    // The crash comes at the very time at which the read before it ends.
    if (shown.atUs <= firstCrashUs) return false;
    const message = this.#messageOf(violation);
    if (message === undefined || (message.sentUs ?? 0) > firstCrashUs) return true;
    if (!this.#isAtNewReader(violation)) return shown.atUs < this.#membersEndUs;
    if (this.#ownFaultsOf(violation, shown).length === 0) return true;
    const period = this.#periodOf(violation);
    const classes = period === undefined ? [] : this.#classesIn(period);
    if (period !== undefined && classes.length === 0) return true;
    const mayBeDamaged = classes.some((each) => storageClasses.includes(each));
    if (violation.kind !== 'lost' || mayBeDamaged) return false;
    const state = disksOf(this.#execution)?.fateOf(message.id)?.state;
    return state === 'stored' || state === 'removed';
  }

  /** Members get nothing after the audit's last crash. A later time only means that a wait has ended with the run. */
  get #membersEndUs(): number {
    const { checker, simulator } = this.#execution;
    const { auditCrashSeq } = checker.messages.faults;
    return auditCrashSeq === never ? simulator.nowUs : checker.history.moments.of(auditCrashSeq).atUs;
  }

  #messageOf({ messageId }: Violation) {
    return messageId === undefined ? undefined : this.#execution.checker.messages.messages.get(messageId);
  }
}
