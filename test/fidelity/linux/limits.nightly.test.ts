import { spawn, spawnSync } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { reasonOf } from '../../support/results.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { compile, describeLinux } from './compare.ts';

const command = [resolve('dist/cli/main.js'), 'run', 'tutti.yaml'];
const patience = { timeout: 60_000 };

function scenario(exec: string): Record<string, string> {
  const text = JSON.stringify({
    summary: 'One program.',
    programs: { main: { exec } },
    workload: { broadcasts: 0 },
    limits: { handler: '100s' },
  });
  return { 'tutti.yaml': text };
}

function countProcesses(word: string): number {
  return readdirSync('/proc').filter((pid) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(word);
    } catch {
      return false;
    }
  }).length;
}

describeLinux('a Linux guest', ['gcc'], () => {
  it.each([
    ['threads', 'has more than 2048 threads'],
    ['zombies', 'has more than 1024 zombies: it does not wait for its child processes'],
    ['segments', 'needs more than 2048 MB of memory'],
    ['allocate', 'needs more than 2048 MB of memory'],
  ])('ends the run with the cause: %s', (how, description) => {
    const { result } = runAlone(compile('misbehave.c'), `main ${how}`, { key: 'exec', limits: { handler: '100s' } });
    expect(result).toMatchObject({
      verdict: 'inconclusive',
      questions: [{ kind: 'limit', reason: expect.stringContaining(description) }],
    });
  });

  it('has the limit of its key `memory`', () => {
    const { result } = runAlone(compile('misbehave.c'), 'main allocate', { key: 'exec', program: { memory: '100MB' } });
    expect(reasonOf(result)).toContain(
      "needs more than 100 MB of memory; raise the limit with the program's `memory` key",
    );
  });

  it('may load files for longer than the limit of a handler', () => {
    const files = Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`module${index}`, '']));
    const options = { key: 'exec', limits: { handler: '500ms' } } as const;
    const { ending } = runAlone(
      compile('misbehave.c', { files }),
      `main load ${Object.keys(files).join(' ')}`,
      options,
    );
    expect(ending).toBe('ends with exit code 0');
  });

  it.each([
    ['of=/dev/shm/file', 'writes more than 512 MB of files'],
    ['count=65', 'prints more than 64 MB'],
  ])('ends the run if it writes too much: %s', (option, description) => {
    const folder = temporaryFolder({ fill: `#!/bin/sh\ndd if=/dev/zero bs=1M ${option}\n` });
    chmodSync(resolve(folder, 'fill'), 0o755);
    const { result } = runAlone(folder, 'fill', { key: 'exec', limits: { handler: '100s' } });
    expect(result).toMatchObject({
      verdict: 'inconclusive',
      questions: [{ kind: 'limit', reason: expect.stringContaining(description) }],
    });
  });

  it.each(['SIGINT', 'SIGKILL'] as const)('does not outlive %s of tutti', async (signal) => {
    const word = `guest-of-${process.pid}-${signal}`;
    const tutti = spawn(process.execPath, command, {
      cwd: compile('misbehave.c', { files: scenario(`./main spin ${word}`) }),
    });
    await expect.poll(() => countProcesses(word), patience).toBe(2);
    tutti.kill(signal);
    await expect.poll(() => countProcesses(word), patience).toBe(0);
  });

  it.each([
    ['install bubblewrap', ['env', 'PATH=/nowhere']],
    ['ulimit -f unlimited', ['prlimit', '--fsize=1000000000']],
    ['ulimit -s 8192', ['prlimit', '--stack=4000000']],
    ['needs user namespaces', ['bwrap', '--dev-bind', '/', '/', '--unshare-user', '--disable-userns']],
  ])('is refused with a remedy: %s', (message, [wrapper, ...options]) => {
    const cwd = temporaryFolder(scenario('/bin/true'));
    const { status, stderr } = spawnSync(wrapper!, [...options, process.execPath, ...command], {
      cwd,
      encoding: 'utf8',
    });
    expect({ status, stderr }).toEqual({ status: 2, stderr: expect.stringContaining(message) });
  });
});
