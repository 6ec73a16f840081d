/** Lists all faults that a scenario's `faults:` section can inject, and derives their schema and types. */

import type { z } from 'zod';
import { defined } from '../../base/assert.ts';
import { declaredKeysOf, mapping, verbSchema } from '../values/fields.ts';
import { onlyFor } from '../values/system-kind.ts';
import { cutSchema, targetSchema } from '../values/targets.ts';
import { type AtLeast, type Timing, timingKeys, timingOf } from '../values/timing.ts';
import type { FaultKind } from './define.ts';
import { clientFaults } from './kinds/client.ts';
import { clockFaults } from './kinds/clock.ts';
import { deployFaults } from './kinds/deploy.ts';
import { diskFaults } from './kinds/disk.ts';
import { handlerError } from './kinds/handler.ts';
import { hold } from './kinds/hold.ts';
import { linkFaults } from './kinds/link.ts';
import { nodeFaults } from './kinds/node.ts';
import { pageFaults } from './kinds/page.ts';
import { reset } from './kinds/reset.ts';
import { slowdownFaults } from './kinds/slowdown.ts';

export { type FaultClass, faultClasses } from './define.ts';

const records = [
  ...nodeFaults,
  ...deployFaults,
  reset,
  ...clientFaults,
  ...slowdownFaults,
  handlerError,
  hold,
  ...pageFaults,
  ...clockFaults,
  ...linkFaults,
  ...diskFaults,
];

/** What a fault does: its verb (such as `crash`), its target or partition shape, and its options. */
export type FaultAction = Parameters<(typeof records)[number]['inject']>[0];

/** One entry of `faults:`. */
export type FaultRule = FaultAction & {
  readonly timing: Timing;
  /** The minimum number of times that this fault must be injected. With fewer injections, the run is inconclusive. */
  readonly atLeast: AtLeast | undefined;
};

export const faultKinds: readonly FaultKind<FaultAction>[] = records;

export function kindOf({ verb }: Pick<FaultAction, 'verb'>): FaultKind<FaultAction> {
  const kind = faultKinds.find((each) => each.verb === verb);
  return defined(kind, 'the kind of a fault');
}

/** The schema of a fault's action with further keys, which `complete` turns into the other fields of the result. */
export function actionSchemaWith<Keys extends z.core.$ZodShape, Others>(
  otherKeys: Keys,
  complete: (input: z.output<z.ZodObject<Keys>>, context: z.RefinementCtx<unknown>) => Others,
): z.ZodType<FaultAction & Others> {
  const schemaOf = ({ verb, takes = 'target', summary, keys, onlyFor: restriction }: FaultKind<FaultAction>) => {
    const described =
      takes === 'cut' ? cutSchema.describe(`${summary} ${cutSchema.description}`) : targetSchema.describe(summary);
    const subject = restriction ? onlyFor(restriction.system, restriction.remedy, described) : described;
    const ownKeys = declaredKeysOf(keys);
    return mapping({ ...otherKeys, [verb]: subject, ...keys }).transform((parsed, context) => {
      const input = parsed as z.output<z.ZodObject<Keys>> & Readonly<Record<string, unknown>>;
      const values = Object.fromEntries(ownKeys.map((key) => [key, input[key]]));
      return { ...complete(input, context), verb, [takes]: input[verb], ...values } as FaultAction & Others;
    });
  };
  return verbSchema('a fault', new Map(faultKinds.map((kind) => [kind.verb, schemaOf(kind)])));
}

/** One entry of `faults:`. */
export const faultSchema: z.ZodType<FaultRule> = actionSchemaWith(timingKeys, (input, context) => ({
  timing: timingOf(input, context),
  atLeast: input['at-least'],
}));
