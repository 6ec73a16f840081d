/** The machine as programs see it. The values are constant, and there is one processor. */

export const totalMemoryBytes = 4 * 2 ** 30;
export const freeMemoryBytes = 3 * 2 ** 30;
/** The resident set size that every process reports. */
export const residentBytes = 32 * 2 ** 20;
export const kernelRelease = '6.1.0';
export const kernelVersion = '#1 SMP';
