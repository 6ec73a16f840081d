/** The block size of a file system. Write-back stops only at the end of a block or of a write. */
export const blockBytes = 4_096;

export function crossesBlocks(offset: number, length: number): boolean {
  return (offset % blockBytes) + length > blockBytes;
}
