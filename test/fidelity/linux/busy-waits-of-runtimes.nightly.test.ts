import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { reasonOf } from '../../support/results.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

const languages = [
  { compiler: 'go', options: ['build', '-o', 'main'], source: 'busy-waits.go', command: './main' },
  { compiler: 'javac', options: ['-d', '.'], source: 'BusyWaits.java', command: 'java -Xbatch BusyWaits' },
];

for (const { compiler, options, source, command } of languages) {
  describeLinux(`a thread of ${source}`, [compiler], () => {
    it('waits in user space, in the same way each time', () => {
      const cwd = temporaryFolder({ 'package.json': '{}' });
      execFileSync(compiler, [...options, join(import.meta.dirname, 'programs', source)], { cwd });
      for (const how of ['flag', 'mutex', 'clock']) {
        const wait = () => runAlone(cwd, '', { key: 'exec', program: { exec: `${command} ${how}` }, within: '2s' });
        const { lines, result } = wait();
        expect(lines[0] ?? reasonOf(result), how).toMatch(/^done after \d{3} ms$/);
        expect(wait(), how).toMatchObject({ lines, result: { digest: result.digest } });
      }
    });
  });
}
