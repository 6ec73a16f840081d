/** Whether the nightly set is running. It repeats the property tests with new seeds and more cases. */
export const isThorough = process.env.TUTTI_THOROUGH === '1';
