/** `npm run test:long` sets TUTTI_THOROUGH=1, and repeats the tests of this folder with more cases. */
export const isThorough = process.env.TUTTI_THOROUGH === '1';

/** The number of cases: `count` under `npm run test:long`, and `few` under `npm test`. */
export function runs(count: number, few = Math.ceil(count / 20)): number {
  return isThorough ? count : few;
}
