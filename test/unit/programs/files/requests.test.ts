import { expect, it } from 'vitest';
import { maskedNameOf } from '../../../../src/programs/machine/files/requests.ts';

it.each([
  ['/data/S-R3F-vM7qM3Yk/msgs/12.blk', '/data/S-R#F-#/msgs/#.blk'],
  ['/tmp/upload-aZbcKe/part', '/tmp/upload-#/part'],
  ['/data/Shared files/MANIFEST-000004', '/data/Shared_files/MANIFEST-#'],
])('names %s as %s in decisions', (path, expected) => {
  expect(maskedNameOf(path)).toBe(expected);
});
