/** Finds the programs, tiers or roles that the faults of a finding's test have hit. `at` in `known` names these. */

import { groupBy } from '../../base/lists.ts';
import { groupOf } from '../../contract/groups.ts';
import type { NodeId } from '../../contract/index.ts';
import { classOfFault } from '../../scenario/fault-catalogue.ts';
import { classOfOperation } from '../../scenario/fault-classes.ts';
import type { Execution } from '../execution.ts';
import type { TestResult } from '../result.ts';

type Hits = readonly (readonly string[])[];

interface AimedFault {
  readonly atUs: number;
  readonly groups: readonly string[];
}

export function distinctHits(hits: Hits): Hits {
  const distinct = groupBy(hits, (groups) => groups.join()).map(([groups]) => groups);
  return distinct.sort((one, other) => (one.join() < other.join() ? -1 : 1));
}

function hitsOf(faults: readonly AimedFault[]): Hits {
  return distinctHits(faults.map(({ groups }) => groups));
}

/** Create it only for a run with a finding, because it reads all faults and operations. */
export class FaultHits {
  readonly #execution: Execution;
  readonly #tests: readonly TestResult[];
  /** Sorted by time. */
  readonly #faults: readonly AimedFault[];
  /** A run may have thousands of violations in one test. */
  readonly #byTest = new Map<string | null, { readonly firstUs: number; readonly hits: Hits }>();

  constructor(execution: Execution, tests: readonly TestResult[]) {
    this.#execution = execution;
    this.#tests = tests;
    const injected = execution.nemesis.injectedFaults.filter(({ action }) => classOfFault(action.verb) !== undefined);
    const operations = execution.phases.performedOperations.filter(({ operation }) => classOfOperation(operation));
    this.#faults = [
      ...injected.map(({ atUs, nodes }) => ({ atUs, groups: this.#groupsOf(nodes) })),
      ...operations.map(({ atUs, node }) => ({ atUs, groups: this.#groupsOf([node]) })),
    ].sort((one, other) => one.atUs - other.atUs);
  }

  /**
   * Returns the hits of a test, or of the whole run if `test` is null. If no fault of the test precedes the finding, the
   * faults of the earlier tests count, because the finding has their classes.
   */
  ofTest(test: string | null, shownUs: number): Hits {
    const own = this.#byTest.getOrInsertComputed(test, () => {
      const faults = this.#faults.filter(({ atUs }) => test === null || this.#testAt(atUs) === test);
      return { firstUs: faults[0]?.atUs ?? Number.POSITIVE_INFINITY, hits: hitsOf(faults) };
    });
    return own.firstUs <= shownUs ? own.hits : hitsOf(this.#faults.filter(({ atUs }) => atUs <= shownUs));
  }

  /** The final crash is one fault, which hits all servers. */
  ofFinalCrash(): Hits {
    const servers = this.#execution.simulator.participants.filter(
      ({ spec }) => spec.role !== 'client' && !spec.program?.hasCompleted,
    );
    return [this.#groupsOf(servers.map(({ id }) => id))];
  }

  /** A fault during the startup belongs to the first test. */
  #testAt(atUs: number): string | undefined {
    return (this.#tests.findLast(({ startUs }) => startUs <= atUs) ?? this.#tests[0])?.name;
  }

  #groupsOf(nodes: readonly NodeId[]): readonly string[] {
    return [...new Set(nodes.map((id) => groupOf(this.#execution.simulator.node(id).runsOn.spec)))].sort();
  }
}
