/** The section `deadlines`. Its key `delivery` is a limit for each delivery, or a mapping of percentiles. */

import type { z } from 'zod';
import type { Deadlines } from '../contract/index.ts';
import type { PercentileDeadline } from '../contract/property.ts';
import { type Source, valueAt } from './stated.ts';
import { isMapping, mapping, oneOf, quantity, sortedKeys } from './values/fields.ts';
import { onlyFor } from './values/system-kind.ts';
import { duration } from './values/units.ts';

export const percents = [50, 75, 90, 95, 99, 99.9, 99.99] as const;

export const percentileNames = percents.map((percent) => `p${percent}`).join(', ');

type PercentileKey = `p${(typeof percents)[number]}`;

/** A value for each stated percentile, as in `{ p99: 500 }`. */
export type ByPercentile<Value> = { readonly [Key in PercentileKey]?: Value | undefined };

/** The shape of a mapping with a key for each percentile. */
export function percentileShape<Schema>(schemaOf: (percent: number) => Schema): Record<PercentileKey, Schema> {
  const entries = percents.map((percent) => [`p${percent}`, schemaOf(percent)]);
  return Object.fromEntries(entries);
}

/** In ascending order. Undefined if none is stated. `unitUs` is the unit of the limits. */
export function percentilesOf(limits: ByPercentile<number> = {}, unitUs = 1): Deadlines['percentiles'] {
  const stated = percents.flatMap((percent) => {
    const limit = limits[`p${percent}`];
    return limit === undefined ? [] : { percent, limitUs: Math.round(limit * unitUs) };
  });
  return stated.length === 0 ? undefined : stated;
}

export function printPercentiles<Value>(
  percentiles: readonly PercentileDeadline[] | undefined,
  print: (limitUs: number) => Value,
): ByPercentile<Value> | undefined {
  return percentiles && Object.fromEntries(percentiles.map(({ percent, limitUs }) => [`p${percent}`, print(limitUs)]));
}

/** Leaves out the key if there are no percentiles, because a failure file has a hash of the deadlines. */
export function withPercentiles<Given extends Deadlines>(given: Given, percentiles: Deadlines['percentiles']): Given {
  const { percentiles: _, ...others } = given;
  return { ...(others as Given), ...(percentiles && { percentiles }) };
}

/** A percentile holds for the stated workload and faults, so a case with other ones must not check it. */
export function withoutPercentiles<Given extends { readonly deadlines: Deadlines }>(given: Given): Given {
  return given.deadlines.percentiles ? { ...given, deadlines: withPercentiles(given.deadlines, undefined) } : given;
}

/** Whether the source states a limit for each single delivery, and not only percentiles. */
export function statesDeliveryLimit({ data }: Source): boolean {
  const delivery = valueAt(data, ['deadlines', 'delivery']);
  return isMapping(delivery) ? 'max' in delivery : delivery !== undefined;
}

const positiveDuration = quantity(duration).refine((us) => us > 0, 'expected more than 0s');

export function timeLimit(defaultText: string, description: string) {
  return positiveDuration.prefault(defaultText).describe(description);
}

const percentileKeys = percentileShape((percent) =>
  positiveDuration.optional().describe(`${percent}% of all deliveries take at most this long, whatever the faults.`),
);

export const percentilesSchema: z.ZodType<ByPercentile<number>> = mapping(percentileKeys);

const defaultDelivery = '5s';

const plainLimit = positiveDuration.transform((max) => ({ max }));

const limits = mapping({
  ...percentileKeys,
  max: timeLimit(
    defaultDelivery,
    'The limit for each delivery, unless a fault delays it: the same as a plain duration.',
  ),
});

const deliverySchema = oneOf<ByPercentile<number> & { readonly max: number }>([plainLimit, limits], (value) => {
  if (!isMapping(value)) return plainLimit;
  const keys = sortedKeys(value);
  const remedy = `the percentiles are ${percentileNames}, as in { p99: 500ms }; max limits each delivery`;
  if (keys.length === 0) return { problem: 'expected a duration or percentiles, found an empty mapping', remedy };
  // The nearest word is no help here: for `p999` it would be `p99`, which is a weaker claim.
  const key = keys.find((each) => !Object.hasOwn(limits.shape, each));
  return key === undefined ? limits : { problem: `unknown percentile "${key}"`, remedy, key };
});

export const deadlinesSchema = mapping({
  response: onlyFor(
    'protocols',
    'remove this key; for programs, heal.within sets how long to wait for a response',
    timeLimit('5s', 'Longest time without a response to a broadcast or an earlier request, while no fault interferes.'),
  ),
  delivery: deliverySchema
    .prefault(defaultDelivery)
    .describe(
      `Maximum time for a connected client to get its next message, and for a client to connect. For programs, it is checked only if the scenario sets it. Or a mapping such as { p99: 500ms, max: 2s }, in which max is that maximum. A percentile (${percentileNames}) counts all deliveries, whatever the faults, and the runs of chaos do not check it.`,
    ),
}).transform(
  ({ response, delivery }): Deadlines =>
    withPercentiles({ responseUs: response, deliveryUs: delivery.max }, percentilesOf(delivery)),
);
