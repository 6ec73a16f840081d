import type { NodeId } from '../../contract/index.ts';
import { type Decision, idOf, isOfFault, type NodeNameLookup } from './decision.ts';
import { deriveKey, hashText, mix32, type RandomKey } from './hash.ts';
import {
  type DecisionRecorder,
  type IdTranslation,
  type NodeIdLookup,
  Overrides,
  type RecordedDecision,
} from './overrides.ts';
import { PacketDecisions } from './packet-decisions.ts';
import type { Schedule } from './schedule.ts';

/** Whether a run records its decisions. A long run has too many about packets and disks, but few about faults. */
export type RecordingMode = boolean | 'of-faults';

/**
 * The only source of randomness in a run. A decision's value depends only on the schedule and on its id, never on
 * earlier decisions. So when the shrinker removes one fault, all other decisions keep their values.
 */
export class Decisions {
  /** Decisions about packets: a fast path that builds no id strings. */
  readonly packets: PacketDecisions;
  /** Decisions that differ from their default, in order; undefined unless recording. */
  readonly recorded: RecordedDecision[] | undefined;
  /**
   * Choices that the state of the run determined, such as which node "crash the leader" hit, as decisions that
   * reproduce them. Undefined unless recording.
   */
  readonly determined: RecordedDecision[] | undefined;
  readonly #key: RandomKey | undefined;
  readonly #overrides: Overrides;
  readonly #nameOf: NodeNameLookup;
  readonly #nowUs: () => number;
  readonly #record: DecisionRecorder | undefined;

  /** `idOf` finds the nodes that overrides name. `nowUs` gives the time for recorded decisions. */
  constructor(
    schedule: Schedule,
    options: {
      readonly nameOf: NodeNameLookup;
      readonly idOf?: NodeIdLookup;
      readonly record?: RecordingMode;
      readonly nowUs?: () => number;
      readonly translate?: IdTranslation | undefined;
    },
  ) {
    const { seed } = schedule;
    this.#key = seed === undefined ? undefined : deriveKey(seed, 'decisions');
    this.#nameOf = options.nameOf;
    this.#overrides = new Overrides(schedule.overrides, options.idOf, options.translate);
    this.recorded = options.record ? [] : undefined;
    this.determined = options.record ? [] : undefined;
    this.#nowUs = options.nowUs ?? (() => 0);
    const { recorded } = this;
    const recordsAll = options.record === true;
    const record: DecisionRecorder = (made) => {
      if (recordsAll || isOfFault(made.decision)) recorded?.push({ ...made, atUs: this.#nowUs() });
    };
    this.#record = recorded && record;
    this.packets = new PacketDecisions({
      key: seed === undefined ? undefined : deriveKey(seed, 'packets'),
      nameOf: options.nameOf,
      overrides: this.#overrides,
      record: recordsAll ? record : undefined,
    });
  }

  /**
   * Returns the override for this id; else `draw` of a random unsigned 32-bit word; or the default if the schedule has
   * no seed. Call it once per id, because each call may be recorded.
   */
  decide(decision: Decision, defaultValue: number, draw: (word: number) => number): number {
    const decisionId = idOf(decision);
    const value = this.#valueAt(decision, decisionId, defaultValue, draw);
    if (
      this.#record !== undefined &&
      (value !== defaultValue || this.#overrides.isExceptionToPattern(decision, decisionId))
    ) {
      const pattern = this.#overrides.patternFor(decision, decisionId);
      this.#record({ decision, decisionId, pattern, value, defaultValue });
    }
    return value;
  }

  /** A random unsigned 32-bit word. Without a seed, each id has its own fixed word. */
  word(decision: Decision): number {
    // The hot path: protocols draw often, and few runs need the default.
    if (this.#key !== undefined && this.#record === undefined && !this.#overrides.hasAny)
      return wordAt(this.#key, idOf(decision));
    return this.decide(decision, wordAt(defaultKey, idOf(decision)), (word) => word);
  }

  /** A decision that picks a node. The default is 0: no node. */
  decideNode(decision: Decision, draw: (word: number) => NodeId): NodeId {
    const decisionId = idOf(decision);
    const value = this.#valueAt(decision, decisionId, 0, draw);
    if (value !== 0) this.#record?.({ decision, decisionId, value: this.#nameOf(value), defaultValue: 0 });
    return value;
  }

  /** Records that the state of the run, and not randomness, determined the node. */
  recordDetermined(decision: Decision, node: NodeId): void {
    const value = this.#nameOf(node);
    this.determined?.push({ decision, decisionId: idOf(decision), value, defaultValue: 0, atUs: this.#nowUs() });
  }

  #valueAt(decision: Decision, decisionId: string, defaultValue: number, draw: (word: number) => number): number {
    // A lookup costs more than a draw, and most runs have no overrides.
    const override = this.#overrides.hasAny ? this.#overrides.get(decision, decisionId) : undefined;
    if (override !== undefined) return override;
    return this.#key === undefined ? defaultValue : draw(wordAt(this.#key, decisionId));
  }
}

/** The key for runs without a seed, where `word` must still differ between ids. */
const defaultKey: RandomKey = { a: 0x243f6a88, b: 0x13198a2e };

/** The unsigned 32-bit word of an id under a key. */
function wordAt(key: RandomKey, decisionId: string): number {
  return mix32(mix32(key.a ^ hashText(decisionId)) ^ key.b) >>> 0;
}
