/** The `chaos:` section: the classes of faults from which each seed may pick at random. */
import type { z } from 'zod';
import { keyword, list, oneOf } from './fields.ts';
import type { FaultClass, Scenario } from './types.ts';

/** From mild to harsh. */
export const faultClasses: readonly FaultClass[] = [
  'network',
  'disconnects',
  'deploys',
  'crashes',
  'power-loss',
  'disk-errors',
  'clocks',
];

type Chaos = NonNullable<Scenario['chaos']>;

const everything: z.ZodType<Chaos> = keyword<'everything'>(
  ['everything'],
  ', or a list of classes such as [network, disconnects]',
);
const someClasses: z.ZodType<Chaos> = list('classes of faults', keyword(faultClasses));

export const chaosSchema = oneOf([everything, someClasses], (value) =>
  Array.isArray(value) ? someClasses : everything,
);

/** Each class once, from mild to harsh. */
export function allowedClasses(chaos: Chaos): readonly FaultClass[] {
  return faultClasses.filter((name) => chaos === 'everything' || chaos.includes(name));
}
