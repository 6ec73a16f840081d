/** The phrase that follows the name of a program that has reached its limit of memory. */
export function exceedsMemory(memoryMb: number, what: 'memory' | 'buffers' = 'memory'): string {
  return `needs more than ${memoryMb} MB of ${what}; raise the limit with the program's \`memory\` key`;
}
