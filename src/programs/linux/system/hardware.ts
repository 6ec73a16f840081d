/** The machine as programs see it. The values are constant, except for the number of processors. */

export const totalMemoryBytes = 4 * 2 ** 30;
export const freeMemoryBytes = 3 * 2 ** 30;
/** The resident set size that every process reports. */
export const residentBytes = 32 * 2 ** 20;
export const kernelRelease = '6.1.0';
export const kernelVersion = '#1 SMP';

export function allCpus(count: number): readonly number[] {
  return Array.from({ length: count }, (_, cpu) => cpu);
}

export function cpuMask(cpus: readonly number[]): bigint {
  return cpus.reduce((mask, cpu) => mask | (1n << BigInt(cpu)), 0n);
}

/** The list format of cpuset(7), such as `0-2,5`. */
export function cpuList(cpus: readonly number[]): string {
  const firsts = cpus.filter((cpu) => !cpus.includes(cpu - 1));
  const lasts = cpus.filter((cpu) => !cpus.includes(cpu + 1));
  return firsts.map((first, index) => (first === lasts[index] ? first : `${first}-${lasts[index]}`)).join(',');
}
