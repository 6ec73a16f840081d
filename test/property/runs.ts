import { isThorough } from '../support/thorough.ts';

/** The number of cases: `count` in the nightly set, and `few` in the commit set. */
export function runs(count: number, few = Math.ceil(count / 20)): number {
  return isThorough ? count : few;
}
