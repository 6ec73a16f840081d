/** Whether the nightly set is running. It repeats the files that `vitest.config.ts` lists as `thorough`, with more cases. */
export const isThorough = process.env.TUTTI_THOROUGH === '1';
