/** `ok`, or the name of one seeded bug. README.md describes the bugs. */
export const variant = process.env.VARIANT ?? 'ok';
