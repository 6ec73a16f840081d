import { describe, expect, it } from 'vitest';
import { FileNames } from '../../../../src/simulator/disk/file-names.ts';

describe('FileNames', () => {
  it('masks numbers', () => {
    const names = new FileNames();
    expect(names.maskedNameOf('log-000017')).toBe('log-#');
    expect(names.maskedNameOf('snapshot-3-12.tmp')).toBe('snapshot-#-#.tmp');
    expect(names.maskedNameOf('vote')).toBe('vote');
  });

  it('gives the same masked name again, however many names there were', () => {
    const names = new FileNames();
    for (let nth = 0; nth < 5_000; nth++) expect(names.maskedNameOf(`log-${nth}`)).toBe('log-#');
    expect(names.maskedNameOf('log-0')).toBe('log-#');
  });

  it('refuses what is no name, each time', () => {
    const names = new FileNames();
    for (let time = 0; time < 2; time++) {
      expect(() => names.maskedNameOf('a/b')).toThrow('printable ASCII without spaces and slashes, not "a/b"');
      expect(() => names.maskedNameOf('..')).toThrow(RangeError);
      expect(() => names.maskedNameOf('')).toThrow(RangeError);
    }
  });
});
