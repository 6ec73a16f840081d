/** The `chaos:` section: the classes of faults from which each seed may pick at random. */
import type { z } from 'zod';
import { type FaultClass, faultClasses } from '../faults/index.ts';
import { keyword, list, oneOf } from '../values/fields.ts';

type Chaos = 'everything' | readonly FaultClass[];

const everything: z.ZodType<Chaos> = keyword<'everything'>(
  ['everything'],
  ', or a list of fault classes such as [network, disconnects]',
);
const someClasses: z.ZodType<Chaos> = list('fault classes', keyword(faultClasses));

export const chaosSchema = oneOf([everything, someClasses], (value) =>
  Array.isArray(value) ? someClasses : everything,
);

/** Each class once, from mild to harsh. */
export function allowedClasses(chaos: Chaos): readonly FaultClass[] {
  return faultClasses.filter((name) => chaos === 'everything' || chaos.includes(name));
}

/** A protocol gets no signals, has no pages, and its disk always keeps only what POSIX guarantees. */
export function appliesToProtocols(faultClass: FaultClass): boolean {
  return !['deploys', 'tabs', 'posix-power-loss'].includes(faultClass);
}
