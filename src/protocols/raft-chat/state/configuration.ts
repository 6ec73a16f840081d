/**
 * Cluster membership (Raft, section 6). A configuration is a log entry. A replica uses the newest one in its log,
 * committed or not; if that entry is truncated, the configuration before it applies again. The entry holds the whole
 * state of a change, so that a new leader can finish it.
 */
import { defined } from '../../../base/assert.ts';
import type { NodeId } from '../../../contract/index.ts';

/** One set of voters; or two while a change is joint, and then a majority of each has to agree. */
export type VoterSets = readonly (readonly NodeId[])[];

export interface Configuration {
  readonly sets: VoterSets;
  /**
   * The voters that the change leads to; empty if no change is in progress. Nodes that do not vote yet are learners.
   */
  readonly targetVoters: readonly NodeId[];
  /** How many changes operators have requested, including this one. */
  readonly changeCount: number;
}

/** A configuration with the index of its log entry. */
export interface LoggedConfiguration extends Configuration {
  readonly index: number;
}

/** All configurations of one log, in log order. */
export class ConfigurationHistory {
  #all: [LoggedConfiguration, ...LoggedConfiguration[]];
  /** The cached result of `recipientsFrom`. */
  #recipients:
    | { readonly first: LoggedConfiguration; readonly last: LoggedConfiguration; readonly nodes: ReadonlySet<NodeId> }
    | undefined;

  /** `voters` applies until the log has a configuration entry. `later` comes from a snapshot. */
  constructor(voters: readonly NodeId[], later: readonly LoggedConfiguration[] = []) {
    this.#all = [{ index: 0, sets: [voters], targetVoters: [], changeCount: 0 }, ...later];
  }

  /** The configurations of the entries up to `index`. */
  through(index: number): readonly LoggedConfiguration[] {
    return this.#all.filter((logged) => logged.index > 0 && logged.index <= index);
  }

  /** Replaces all configurations but the initial one. */
  replace(later: readonly LoggedConfiguration[]): void {
    this.#all = [this.#all[0], ...later];
  }

  /** The newest configuration. Elections and commits use it. */
  get current(): LoggedConfiguration {
    return defined(this.#all.at(-1), 'the newest configuration');
  }

  /**
   * The newest configuration and the one before it. The earlier one is committed: a leader waits for that before it
   * appends the next.
   */
  get lastTwo(): readonly LoggedConfiguration[] {
    return this.#all.slice(-2);
  }

  /** The configuration that applies at this index. */
  at(index: number): LoggedConfiguration {
    const { current } = this;
    if (current.index <= index) return current;
    const earlier = this.#all.findLast((logged) => logged.index <= index);
    return defined(earlier, 'the configuration at the index');
  }

  /** All voters and learners of the configurations from this index on. They receive the log. */
  recipientsFrom(index: number): ReadonlySet<NodeId> {
    const first = this.at(index);
    if (first !== this.#recipients?.first || this.current !== this.#recipients.last) {
      const nodes = new Set(
        this.#inForceFrom(index).flatMap(({ sets, targetVoters }) => [...sets.flat(), ...targetVoters]),
      );
      this.#recipients = { first, last: this.current, nodes };
    }
    return this.#recipients.nodes;
  }

  /** Whether the node votes in any configuration from this index on. */
  isVoterFrom(index: number, node: NodeId): boolean {
    return this.#inForceFrom(index).some(({ sets }) => sets.some((voters) => voters.includes(node)));
  }

  append(index: number, configuration: Configuration | undefined): void {
    if (configuration !== undefined) this.#all.push({ index, ...configuration });
  }

  /** Forgets the configurations of the entries from `index` on. `index` is at least 1. */
  truncateFrom(index: number): void {
    while (this.current.index >= index) this.#all.pop();
  }

  #inForceFrom(index: number): readonly LoggedConfiguration[] {
    const first = this.at(index);
    return first === this.current ? [first] : this.#all.slice(this.#all.indexOf(first));
  }
}

/** The replicas with these numbers (`1 2 4`), counted from 1. Empty if one does not exist. */
export function replicasNumbered(replicas: readonly NodeId[], numbers: string): readonly NodeId[] {
  const named = numbers.split(/[\s,]+/).map((number) => replicas[Number(number) - 1] ?? 0);
  return named.includes(0) ? [] : [...new Set(named)];
}
