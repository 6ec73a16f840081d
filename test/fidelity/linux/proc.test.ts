import { expect, it } from 'vitest';
import { type LoneOptions, runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { compile, describeLinux, expectSameOutput } from './compare.ts';

function outputOf(script: string, options: LoneOptions = {}): readonly string[] {
  const folder = temporaryFolder({ 'package.json': '{}' });
  return runAlone(folder, '', { ...options, key: 'exec', program: { ...options.program, exec: ['sh', '-c', script] } })
    .lines;
}

describeLinux('/proc', ['gcc'], () => {
  it('agrees with the system calls, as on Linux', () => void expectSameOutput('proc.c'));

  it.each([
    [undefined, 2, '0-1'],
    [5, 5, '0-4'],
  ])('agrees with the system calls on the processors, with cpus: %s', (cpus, count, list) => {
    const script = `nproc; getconf _NPROCESSORS_CONF; grep -c ^processor /proc/cpuinfo; grep -c '^cpu[0-9]' /proc/stat
      ls -d /sys/devices/system/cpu/cpu? | wc -l; cat /sys/devices/system/cpu/online
      taskset -c 1,7 sh -c 'nproc; grep Cpus_allowed_list /proc/self/status | cut -f2'; taskset -c 7 true 2>&- || echo no`;
    expect(outputOf(script, { program: { cpus } })).toEqual([...Array(5).fill(`${count}`), list, '1', '1', 'no']);
  });

  it('lists the features of each processor', () => {
    expect(outputOf(`grep -cE '^(flags.* sse2|Features.* asimd)' /proc/cpuinfo`)).toEqual(['2']);
  });

  it('names a process after its link or its script', () => {
    const script = `ln -s /bin/cat a-daemon-with-a-long-name; ./a-daemon* /proc/self/comm
      printf '#!/bin/sh\\ncat /proc/$$/comm; true' > script; chmod +x script; ./script`;
    expect(outputOf(script)).toEqual(['a-daemon-with-a', 'script']);
  });

  it('shows the address of eth0', () => {
    expect(outputOf('cat /sys/class/net/eth0/address')).toEqual([expect.stringMatching(/^02:42:0a(:\w\w){3}$/)]);
  });

  it.each([
    ['crash', 1],
    ['power-loss', 2],
  ])('has, with a %s, %i boot ids', (kind, count) => {
    const faults = [{ at: '1s', [kind]: 'main', restart: '1s' }];
    const lines = outputOf('cat /proc/sys/kernel/random/boot_id; sleep 10', { faults, within: '5s' });
    const ids = lines.flatMap((line) => /[\da-f-]{36}/.exec(line) ?? []);
    expect([ids.length, new Set(ids).size]).toEqual([2, count]);
  });
});

describeLinux('a program without an init', ['gcc', 'unshare'], () => {
  const program = { init: false };

  it('is process 1, as on Linux', () => {
    expectSameOutput('process-1.c', { program, launcher: ['unshare', '-Urpf', '--mount-proc', 'setsid'] });
  });

  it('can abort', () => {
    const options = { key: 'exec', program: { ...program, args: ['abort'] } } as const;
    expect(runAlone(compile('process-1.c'), 'main', options).ending).toContain('SIGABRT');
  });
});

describeLinux('the init', [], () => {
  it('keeps the output that the program has redirected', () => {
    expect(outputOf('exec >/dev/null 2>&1; echo hidden; printf logged >> /proc/1/fd/1')).toEqual(['logged']);
  });

  it('forwards signals to the program, except SIGKILL', () => {
    expect(outputOf('trap "echo caught" TERM; kill -9 1; kill 1; echo alive')).toEqual(['caught', 'alive']);
  });

  it('has all files of a process', () => {
    const script =
      'cd /proc/1; for file in *; do [ ! -f $file -o -L $file ] || cat $file >/dev/null; done; ls /proc | grep -x 1';
    expect(outputOf(script)).toEqual(['1']);
  });
});
