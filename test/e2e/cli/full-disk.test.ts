/** What is written when the disk gets full. Each file is complete, or reported. */
import { spawnSync } from 'node:child_process';
import { copyFileSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { twoPeople } from '../../support/failures.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const tooLarge = 'cannot be written: the file would be larger than the operating system allows';

function folderWithScenario(): string {
  const folder = temporaryFolder();
  copyFileSync(twoPeople, join(folder, 's.yaml'));
  return folder;
}

describe.skipIf(process.platform === 'win32')('with a full disk', () => {
  it('a trace is reported as incomplete', async () => {
    const folder = folderWithScenario();
    const { code, err } = await tutti(folder, ['replay', 's.yaml', '--trace', 't.jsonl'], { maxFileBlocks: 2 });
    expect([code, err]).toEqual([2, `t.jsonl: ${tooLarge}\n  the trace is incomplete\n`]);
  });

  it('init leaves no files, and can be repeated', async () => {
    const folder = temporaryFolder();
    const { code, err } = await tutti(folder, ['init'], { maxFileBlocks: 0 });
    expect([code, err]).toEqual([2, `tutti.yaml: ${tooLarge}\n`]);
    expect(readdirSync(folder)).toEqual([]);
    expect((await tutti(folder, ['init'])).code).toBe(0);
  });

  it('explore names the reports that it could not write', async () => {
    const folder = folderWithScenario();
    const words = ['explore', 's.yaml', '--seeds', '1', '--workers', '0', '--reporter', 'json', '--out', 'out'];
    const { code, err } = await tutti(folder, words, { maxFileBlocks: 1 });
    expect([code, err]).toEqual([2, expect.stringContaining('out: cannot write report.json there')]);
    expect(readdirSync(join(folder, 'out'))).toEqual([]);
  });

  it('results that go to a file are reported as incomplete', async () => {
    const folder = temporaryFolder();
    const script = `ulimit -f 1; exec "$0" "$1" list faults --json > out.json 2> err.txt`;
    const { status } = spawnSync('sh', ['-c', script, process.execPath, resolve('dist/cli/main.js')], { cwd: folder });
    expect(status).toBe(2);
    expect(readFileSync(join(folder, 'err.txt'), 'utf8')).toBe('tutti: cannot write results to stdout (EFBIG)\n');
  });
});
