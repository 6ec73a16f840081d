import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { processor } from '../../../src/programs/linux/processor/index.ts';
import { describeNonDeterminism } from '../../../src/run/non-determinism.ts';
import { checkDeterminism } from '../../../src/search/load/self-check.ts';
import { runAlone } from '../../support/single-program.ts';
import { compile, describeLinux, expectSameOutput } from './compare.ts';

function runScript(folder: string, script: string, program: object = {}) {
  return runAlone(folder, '', {
    key: 'exec',
    program: { exec: ['taskset', '-c', '1', 'sh', '-c', script], ...program },
  });
}

const report = (cpus: number) => `rdrand 0, core 1 of ${cpus}, rdseed 0, rdpid 0`;

if (process.arch === 'x64')
  describeLinux('cpuid', ['gcc', 'python3'], () => {
    it('describes the real processor, and its bytes stay unchanged where they are data', () =>
      void expectSameOutput('cpuid.c'));

    it.each([[[]], [['-static']]])('hides hardware randomness in a program and its copy, built with %j', (flags) => {
      const { lines } = runScript(compile('cpuid.c', { flags }), './main report; cp main copy; ./copy report');
      expect(lines).toEqual([report(2), report(2)]);
    });

    it('hides it in a library and its copy, and counts the processors of the machine', () => {
      const folder = compile('cpuid.c', { flags: ['-shared', '-fPIC'] });
      const script =
        'cp main copy; for file in main copy; do python3 -c "import ctypes; ctypes.CDLL(\'./$file\').report()"; done';
      expect(runScript(folder, script, { cpus: 3 }).lines).toEqual([report(3), report(3)]);
    });

    it('runs a program whose table of sections is cut off', () => {
      expect(runScript(compile('cpuid.c'), 'head -c -100 main > cut; chmod +x cut; ./cut').lines).toHaveLength(2);
    });

    it('cannot hide rdrand from code that does not ask, and the report names that cause', ({ skip }) => {
      skip(!processor.untrapped() || !readFileSync('/proc/cpuinfo', 'utf8').includes(' rdrand'));
      const { runOptions, result } = runScript(compile('cpuid.c'), './main rdrand');
      expect(describeNonDeterminism(result, checkDeterminism(runOptions, result)!.divergence!)).toContain(
        'hardware randomness',
      );
    });
  });

if (process.arch === 'arm64')
  describeLinux('the processor', ['gcc'], () => {
    it('hides its random numbers and keys, and counts virtual time in a program and its copy', ({ skip }) => {
      skip(processor.untrapped() !== undefined);
      const folder = compile('arm64-features.c');
      const run = () => runScript(folder, './main; cp main copy; ./copy').lines;
      const lines = run();
      expect(lines).toEqual(Array(2).fill(expect.stringMatching(/^rndr 0, id registers 0, signed 0, slept 5 s, /)));
      expect(run()).toEqual(lines);
    });

    it('completes a load-exclusive with either of two stores while a thread waits', () =>
      void expectSameOutput('arm64-exclusives.c'));
  });

describeLinux('std::random_device', ['g++'], () => {
  it('depends on the seed alone', () => {
    const folder = compile('random-device.cpp', { flags: ['-w', '-lstdc++'] });
    const [first, again, other] = [1, 1, 2].map((seed) => runAlone(folder, 'main', { key: 'exec', seed }).lines);
    expect(again).toEqual(first);
    expect(other).not.toEqual(first);
  });
});
