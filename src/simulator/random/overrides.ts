// Looks up the overrides of a schedule, by decision id or by wildcard pattern.

import type { NodeId } from '../../contract/index.ts';
import { wildcardPatternOf } from './decision-id.ts';
import type { Override } from './schedule.ts';

/** A decision whose value differs from its default, or from its pattern's override. */
export interface RecordedDecision {
  readonly decisionId: string;
  /** The pattern whose override applied, if any. */
  readonly pattern?: string | undefined;
  /** The node's name, for a decision that picks a node. */
  readonly value: number | string;
  /** Always 0 (no node) for a decision that picks a node. */
  readonly defaultValue: number;
  /** When it was made, in virtual time. */
  readonly atUs: number;
}

export type DecisionRecorder = (decision: Omit<RecordedDecision, 'atUs'>) => void;

/** Nodes by name; undefined for a name that no node has. */
export type NodeIdLookup = (name: string) => NodeId | undefined;

/**
 * Translates an id of this run into the id that the schedule uses for the same decision or event. Ids contain counts
 * (`#7`), which shift when shrinking removes something earlier. Must give the same answer whenever it gets the same id.
 */
export type IdTranslation = (id: string) => string;

/** The overrides of a run. An id takes precedence over a pattern. */
export class Overrides {
  readonly #byId = new Map<string, number | string>();
  readonly #byPattern = new Map<string, number | string>();
  readonly #idOf: NodeIdLookup;
  readonly #translate: IdTranslation | undefined;

  /**
   * An override with the name of an unknown node is ignored. The name is looked up when the decision is
   * made, because the number of nodes may itself be a decision.
   */
  constructor(overrides: readonly Override[], idOf: NodeIdLookup = () => undefined, translate?: IdTranslation) {
    this.#idOf = idOf;
    this.#translate = translate;
    for (const { decision, value } of overrides)
      (decision.includes('*') ? this.#byPattern : this.#byId).set(decision, value);
  }

  /** Check this first: a lookup costs more than a draw, and most runs have no overrides. */
  get hasAny(): boolean {
    return this.#byId.size + this.#byPattern.size > 0 || this.#translate !== undefined;
  }

  /** The pattern whose override applies to a decision; undefined if there is none, or if the id has its own. */
  patternFor(decisionId: string): string | undefined {
    if (this.#byPattern.size === 0 || this.#valueOfId(decisionId) !== undefined) return undefined;
    return this.#valueOfPattern(decisionId) === undefined ? undefined : wildcardPatternOf(decisionId);
  }

  /** Whether the override for an id replaces one for its pattern. If so, even a default value is recorded. */
  isExceptionToPattern(decisionId: string): boolean {
    return (
      this.#byPattern.size > 0 &&
      this.#valueOfId(decisionId) !== undefined &&
      this.#valueOfPattern(decisionId) !== undefined
    );
  }

  get(decisionId: string): number | undefined {
    return this.#valueOfId(decisionId) ?? (this.#byPattern.size > 0 ? this.#valueOfPattern(decisionId) : undefined);
  }

  #valueOfId(decisionId: string): number | undefined {
    return this.#numberOf(this.#byId.get(this.#translate?.(decisionId) ?? decisionId));
  }

  #valueOfPattern(decisionId: string): number | undefined {
    return this.#numberOf(this.#byPattern.get(wildcardPatternOf(decisionId)));
  }

  #numberOf(value: number | string | undefined): number | undefined {
    return typeof value === 'string' ? this.#idOf(value) : value;
  }
}
