/** Whether to test everything, however long it takes: `npm run test:all` sets TUTTI_TEST_ALL=1. */
export const testsAll = process.env.TUTTI_TEST_ALL === '1';

/**
 * How often a test repeats what is slow and rarely fails: `count` times under `npm run test:all`, and `few`
 * times under `npm test`, which people wait for. `few` is a twentieth unless given.
 */
export function runs(count: number, few = Math.ceil(count / 20)): number {
  return testsAll ? count : few;
}
