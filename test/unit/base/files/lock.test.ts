import { spawnSync } from 'node:child_process';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { withLocks } from '../../../../src/base/files/lock.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

it('waits for a live process, ignores a dead one, and leaves no file', () => {
  const live = `.a.lock-${process.ppid}`;
  const folder = temporaryFolder({ [live]: '', [`.a.lock-${spawnSync(process.execPath, ['--version']).pid}`]: '' });
  const wait = vi.spyOn(Atomics, 'wait').mockImplementation(() => {
    rmSync(join(folder, live));
    return 'timed-out';
  });
  onTestFinished(() => wait.mockRestore());
  expect(withLocks([join(folder, 'a')], () => readdirSync(folder))).toEqual([`.a.lock-${process.pid}`]);
  expect(wait).toHaveBeenCalledOnce();
  expect(readdirSync(folder)).toEqual([]);
});
