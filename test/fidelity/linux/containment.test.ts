import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { libc } from '../../../src/programs/linux/tracer/libc.ts';
import { injection } from '../../../src/programs/linux/tracer/shared-pages.ts';
import { causesOf, reasonOf } from '../../support/results.ts';
import { runAlone, runRefused } from '../../support/single-program.ts';
import { unwrapped } from '../../support/summary.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { compile, describeLinux } from './compare.ts';

const misbehave = (folder: string, how: string, seed = 1, handler = '10s') =>
  runAlone(folder, `main ${how}`, { key: 'exec', seed, limits: { handler } });

describeLinux('a Linux guest', ['gcc'], () => {
  it.each([
    ['spin', '100ms', 'does not become idle within 0.1 s of CPU time'],
    ['poll', '100ms', 'does not become idle'],
    ['reopen', '100ms', 'does not become idle'],
    ['fork-and-wait', '100ms', 'does not become idle'],
    ['fork', '10s', 'has more than 256 processes'],
  ])('is inconclusive at a limit, and is not blamed: %s', (how, limit, description) => {
    const { result } = misbehave(compile('misbehave.c'), how, 1, limit);
    expect(result).toMatchObject({
      verdict: 'inconclusive',
      questions: [{ kind: 'limit' }],
      findings: [],
      crashes: [],
    });
    expect(reasonOf(result)).toMatch(new RegExp(`^main .*thread \\d+.*${description}`));
  });

  it('leaves its test inconclusive at a limit, and exits with 3', () => {
    const programs = { main: { exec: './main fork' }, client: { exec: 'sleep 9', role: 'client' } };
    const files = { 'tutti.yaml': JSON.stringify({ programs, chaos: ['crashes'] }) };
    const command = [resolve('dist/cli/main.js'), 'explore', 'tutti.yaml', '--seeds=1', '--workers=1', '--no-shrink'];
    const { status, stdout } = spawnSync(process.execPath, command, {
      cwd: compile('misbehave.c', { files }),
      encoding: 'utf8',
    });
    expect(unwrapped(stdout)).toMatch(/single-messages: .* more than 256 processes/);
    expect(stdout).not.toMatch(/✗|\d failed/);
    expect(status).toBe(3);
  });

  it('fails the run if it crashes', () => {
    const { result } = misbehave(compile('misbehave.c'), 'crash');
    expect(causesOf(result.findings)).toMatchObject([{ description: expect.stringContaining('SIGSEGV') }]);
  });

  it('goes on after unsupported calls, which fail with a warning', () => {
    const { lines, result } = misbehave(compile('misbehave.c'), 'unsupported');
    const errors = {
      nfsservctl: 'ENOSYS',
      9999: 'ENOSYS',
      unshare: 'EPERM',
      ptrace: 'EPERM',
      clone: 'EPERM',
      futex: 'ENOSYS',
    };
    expect(result.findings).toEqual([]);
    expect(lines.toSorted()).toEqual(
      Object.entries(errors)
        .map((each) => each.join(' '))
        .sort(),
    );
    for (const [call, error] of Object.entries(errors))
      expect(result.warnings).toContainEqual(expect.stringMatching(`${call}.*${error}`));
  });

  it('learns that the kernel has no asynchronous I/O', () => {
    expect(misbehave(compile('misbehave.c'), 'probe').lines).toEqual(Array(2).fill('Function not implemented'));
  });

  it.each([
    ['500ms', []],
    ['3s', ['done']],
  ])('takes the virtual time of a busy wait: output until %s', (at, expected) => {
    const faults = [{ at, crash: 'main' }];
    const program = { exec: 'test -e /started || { touch /started; exec ./main watch-clock; }' };
    const { lines } = runAlone(compile('misbehave.c'), '', { key: 'exec', program, faults });
    expect(lines.filter((line) => line === 'done')).toEqual(expected);
  });

  it('has a schedule that varies with the seed, repeats it, and leaves nothing behind', () => {
    const folder = compile('misbehave.c');
    const outputs = () => [1, 2, 3, 4].map((seed) => misbehave(folder, 'race', seed).lines);
    const resources = () => [readdirSync('/proc/self/fd').length, readFileSync('/proc/thread-self/children', 'utf8')];
    const [first, before] = [outputs(), resources()];
    expect(new Set(first.map(([order]) => order)).size).toBeGreaterThan(2);
    expect(outputs()).toEqual(first);
    expect(resources()).toEqual(before);
  });

  it('gets errors for huge lengths', () => {
    expect(misbehave(compile('misbehave.c'), 'huge').lines).toEqual(['Bad address', 'Cannot allocate memory']);
  });

  it('gains nothing from the code page of the tracer', () => {
    const folder = compile('escape.c', { flags: ['-static'] });
    execFileSync('mkfifo', [join(folder, 'fifo')]);
    const inherited = libc().memfd_create('secret', 0);
    onTestFinished(() => void libc().close(inherited));
    const { lines, message } = runRefused(folder, `main ${injection.start} ${inherited}`, { key: 'exec' });
    expect(lines).toEqual(['fifo ENOENT', 'inherited EBADF']);
    expect(message).toContain('has overwritten the code that tutti maps into it');
  });

  it.each([
    ['tool', ['bin', 'lib', 'share']],
    ['.local', ['bin']],
    ['.', ['bin']],
  ])('sees no private file beside a binary in ~/%s/bin', (name, visible) => {
    const files = ['bin/x', 'lib/x', 'share/x', 'etc/npmrc', '.env'].map((file) => [join('real', name, file), '']);
    const root = temporaryFolder(Object.fromEntries(files));
    const prefix = join(root, 'real', name);
    symlinkSync('real', join(root, 'home'));
    copyFileSync('/bin/ls', join(prefix, 'bin/ls'));
    vi.stubEnv('HOME', join(root, 'home'));
    onTestFinished(() => void vi.unstubAllEnvs());
    const program = { exec: [join(prefix, 'bin/ls'), '-A', prefix] };
    expect(runAlone(temporaryFolder({}), '', { key: 'exec', program }).lines).toEqual(visible);
  });

  it('sees no other files and no real environment, and writes no real file', () => {
    const secret = join(temporaryFolder({ secret: '' }), 'secret');
    const folder = temporaryFolder({ 'package.json': '{}' });
    const script = `test -e ${secret} || test -e /etc/shadow || echo hidden; echo "[$VITEST]" > written; cat written`;
    const { lines } = runAlone(folder, '', { key: 'exec', program: { exec: ['sh', '-c', script] } });
    expect(lines).toEqual(['hidden', '[]']);
    expect(existsSync(join(folder, 'written'))).toBe(false);
  });
});
