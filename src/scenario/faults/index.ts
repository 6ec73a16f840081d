/** Lists all faults that a scenario's `faults:` section can inject, and derives their schema and types. */

import type { z } from 'zod';
import { defined } from '../../base/assert.ts';
import { keysOf, mapping, verbSchema } from '../values/fields.ts';
import { onlyFor } from '../values/system-kind.ts';
import { cutSchema, targetSchema } from '../values/targets.ts';
import {
  type AtLeast,
  placeOf,
  type ScriptPlace,
  type Timing,
  type TimingInput,
  timingKeys,
  timingOf,
} from '../values/timing.ts';
import type { FaultKind } from './define.ts';
import { clientFaults } from './kinds/client.ts';
import { clockFaults } from './kinds/clock.ts';
import { diskFaults } from './kinds/disk.ts';
import { linkFaults } from './kinds/link.ts';
import { nodeFaults } from './kinds/node.ts';
import { pageFaults } from './kinds/page.ts';
import { programFaults } from './kinds/program.ts';
import { slowdownFaults } from './kinds/slowdown.ts';

export { type FaultClass, faultClasses } from './define.ts';

const records = [
  ...nodeFaults,
  ...programFaults,
  ...clientFaults,
  ...slowdownFaults,
  ...pageFaults,
  ...clockFaults,
  ...linkFaults,
  ...diskFaults,
];

/** What a fault does: its verb (such as `crash`), its target or partition shape, and its options. */
export type FaultAction = Parameters<(typeof records)[number]['inject']>[0];

/** One entry of `faults:`. */
export type FaultRule = FaultAction &
  ScriptPlace & {
    readonly timing: Timing;
    /** The fault lasts at least until the end of this phase. */
    readonly through?: number;
    /** The minimum number of times that this fault must be injected. With fewer injections, the run is inconclusive. */
    readonly atLeast: AtLeast | undefined;
  };

export const faultKinds: readonly FaultKind<FaultAction>[] = records;

export function kindOf({ verb }: Pick<FaultAction, 'verb'>): FaultKind<FaultAction> {
  const kind = faultKinds.find((each) => each.verb === verb);
  return defined(kind, 'the kind of a fault');
}

function ruleSchema(kind: FaultKind<FaultAction>): z.ZodType<FaultRule> {
  const { verb, takes = 'target', summary, keys } = kind;
  const described =
    takes === 'cut' ? cutSchema.describe(`${summary} ${cutSchema.description}`) : targetSchema.describe(summary);
  const subject = kind.onlyFor ? onlyFor(kind.onlyFor.system, kind.onlyFor.remedy, described) : described;
  const ownKeys = keysOf(keys);
  return mapping({ ...timingKeys, [verb]: subject, ...keys }).transform((parsed, context) => {
    const input = parsed as TimingInput & Readonly<Record<string, unknown>>;
    const values = Object.fromEntries(ownKeys.map((key) => [key, input[key]]));
    const timing = timingOf(input, context);
    const place = { ...placeOf(input), ...(input.through && { through: input.through }) };
    return { timing, ...place, atLeast: input['at-least'], verb, [takes]: input[verb], ...values } as FaultRule;
  });
}

/** One entry of `faults:`. */
export const faultSchema = verbSchema('a fault', new Map(faultKinds.map((kind) => [kind.verb, ruleSchema(kind)])));
