/** The `chaos:` section: the fault classes that generated tests and random runs may inject. */
import type { z } from 'zod';
import { type FaultClass, faultClasses } from './faults/index.ts';
import { keyword, list, oneOf } from './values/fields.ts';

type Chaos = 'everything' | readonly FaultClass[];

const everything: z.ZodType<Chaos> = keyword<'everything'>(
  ['everything'],
  ', or a list of fault classes such as [network, disconnects]',
);
const someClasses: z.ZodType<Chaos> = list('fault classes', keyword(faultClasses));

export const chaosSchema = oneOf([everything, someClasses], (value) =>
  Array.isArray(value) ? someClasses : everything,
);

/** Returns the fault classes that `chaos` enables, without duplicates, from mildest to harshest. */
export function allowedClasses(chaos: Chaos): readonly FaultClass[] {
  return faultClasses.filter((name) => chaos === 'everything' || chaos.includes(name));
}

/** The fault classes that `chaos` enables, and that the system of the scenario can have. */
export function classesOf({ chaos = 'everything', programs, upgrade }: SystemAndChaos): readonly FaultClass[] {
  const applies = (name: FaultClass) => programs !== undefined || appliesToProtocol(name, upgrade !== undefined);
  return allowedClasses(chaos).filter(applies);
}

interface SystemAndChaos {
  readonly chaos?: Chaos | undefined;
  readonly programs?: readonly unknown[] | undefined;
  readonly upgrade?: string | undefined;
}

/**
 * A protocol has no browser tabs and no callback of an application, and its ordinary power loss already keeps only what
 * POSIX guarantees. It receives no signals, so its only deploy is an upgrade.
 */
export function appliesToProtocol(faultClass: FaultClass, hasNextVersion: boolean): boolean {
  if (faultClass === 'deploys') return hasNextVersion;
  return !['tabs', 'handler-errors', 'posix-power-loss'].includes(faultClass);
}
