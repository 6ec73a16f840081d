import { describe, expect, it } from 'vitest';
import { findBatch, readBatch } from '../../../../../src/protocols/raft-chat/storage/batch.ts';
import { batchesOf, segmentsOf } from '../entries.ts';

const [file] = segmentsOf(['1:1..3', '2:3..4']) as [Uint8Array];
const [first, second] = batchesOf(file);

describe('a batch', () => {
  it('is read completely or not at all', () => {
    for (let size = second!.from; size < file.length; size++) {
      expect(readBatch(file.subarray(0, size), 1, second!.from)).toBeUndefined();
    }
    expect(readBatch(file, 1, second!.from)?.to).toBe(file.length);
  });

  it('is valid only at the place it was written to', () => {
    expect(readBatch(file, 2, 0)).toBeUndefined();
    expect(readBatch(file.subarray(second!.from), 1, 0)).toBeUndefined();
  });

  it("names the previous batch and the previous entry's term", () => {
    expect(second).toMatchObject({ previousChecksum: first!.checksum, previousTerm: 1 });
  });

  it('is found after bad bytes', () => {
    const rotten = file.slice();
    rotten[first!.from]! ^= 1;
    expect(findBatch(rotten, 1, 0)?.from).toBe(second!.from);
  });
});
