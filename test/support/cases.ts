/** Builds the parts of a case that no scenario can state. */
import { defined } from '../../src/base/assert.ts';
import { testSchema } from '../../src/scenario/action-data.ts';
import { faultSchema } from '../../src/scenario/faults/index.ts';
import { type Case, faultsOf, type ScheduledFault, withIds } from '../../src/scenario/index.ts';
import { withMessageNumbers } from '../../src/scenario/message-numbers.ts';
import { withDefaultsOfModel } from '../../src/scenario/model.ts';

type Data = Readonly<Record<string, unknown>>;

/** A phase in the notation of a failure file. Its faults need no `id`. */
export interface WrittenPhase {
  readonly lasts?: string;
  readonly trips?: number;
  readonly until?: string | { readonly reconnected: readonly string[] };
  readonly patience?: string;
  readonly operations?: readonly Data[];
  readonly faults?: readonly Data[];
}

/**
 * Adds tests to a case. Their actions are entries of a scenario, and may also have `trips`, `every-trips`, `through` and
 * `in-startup`. The tests replace the generated messages.
 *
 * @example
 * withTests(given, { greet: [{ until: 'delivered', operations: [{ at: '0s', client: 'c1', broadcast: 'general' }] }] });
 */
export function withTests(given: Case, written: Readonly<Record<string, readonly WrittenPhase[]>>): Case {
  const earlier: ScheduledFault[] = [...faultsOf(given)];
  const withId = (entry: Data) => {
    const { trips, through, 'in-startup': isInStartup, ...rule } = entry;
    const action = defined(withIds([faultSchema.parse(rule)], earlier)[0], 'an action');
    earlier.push(action);
    return { id: action.id, ...entry };
  };
  const tests = Object.entries(written).map(([name, phases]) => {
    const test = testSchema.parse({
      name,
      phases: phases.map((each) => ({ ...each, faults: each.faults?.map(withId) })),
    });
    const ofModel = (action: ScheduledFault) => ({ ...action, ...withDefaultsOfModel(action, given.model) });
    return { name, phases: test.phases.map((phase) => ({ ...phase, faults: phase.faults.map(ofModel) })) };
  });
  const workload = { ...given.workload, broadcasts: 0 };
  return withMessageNumbers({ ...given, workload, tests: [...given.tests, ...tests] });
}
