/** Finds the classes of faults under which a finding has struck. */
import type { Operation, Violation } from '../../contract/index.ts';
import { type FaultClass, faultClasses } from '../../faults/index.ts';
import { classOfFault } from '../../scenario/fault-catalogue.ts';
import type { Execution } from '../execution.ts';
import { auditCrashName } from '../result.ts';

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

  /** A waiver of crashes must not accept the damage that the audit's crash has only uncovered. */
  faultsOf(violation: Violation, name: string | null, shown: Moment): readonly FaultClass[] {
    const own = this.#ownFaultsOf(violation, name, shown);
    const isAfterAuditCrash = shown.atUs > this.#execution.phases.audit.firstCrashUs && this.#isAtNewReader(violation);
    if (name !== auditCrashName && (own.length > 0 || !isAfterAuditCrash)) return own;
    const ofStorage = this.#classesBefore(shown).filter((faultClass) => storageClasses.includes(faultClass));
    return ofStorage.length > 0 ? ofStorage : ['crashes'];
  }

  /**
   * Those of its situation. If that has none, those of all faults before the finding showed. A `state` is compared only
   * at the end, so any earlier fault may be its cause.
   */
  #ownFaultsOf(violation: Violation, name: string | null, shown: Moment): readonly FaultClass[] {
    const situation =
      violation.check === 'state-differs' ? undefined : this.#periods.find((period) => period.name === name);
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
}
