import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { Simulator } from '../../../src/simulator/index.ts';
import { simulatedProgram } from '../../support/simulated-program.ts';
import { type LoneOptions, runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

/** The output of a shell script. The nth action happens after n seconds. */
function outputOf(script: string, ...actions: readonly ((simulator: Simulator) => void)[]): string {
  const plan = { run: undefined, exec: ['sh', '-c', script] as const };
  const { simulator, printed } = simulatedProgram(join(temporaryFolder({}), 'unused'), plan);
  for (const [index, act] of actions.entries()) simulator.schedule((index + 1) * 1_000_000, () => act(simulator));
  simulator.run();
  return printed.slice(0, -1).join('|');
}

describeLinux('a stalled disk', [], () => {
  const stall = (simulator: Simulator) => simulator.node(1).disk.stall();
  const resume = (simulator: Simulator) => simulator.node(1).disk.resume();

  it('blocks only the process that uses it', () => {
    const script = 'sleep 1.1; (sync; echo synced) & sleep 0.5; echo awake; wait';
    expect(outputOf(script, stall, resume)).toBe('awake|synced');
  });

  it('does not write for a process that has ended', () => {
    const script = 'exec 3> file; sleep 1.1; echo late >&3 & sleep 0.1; kill -9 $!; wait; sleep 2; wc -c < file';
    expect(outputOf(script, stall, resume)).toBe('0');
  });
});

describeLinux('a fault of the scenario', [], () => {
  /** Healing restarts a program after a disk error, and the script must not run twice. */
  function linesOf(script: string, options: LoneOptions): readonly string[] {
    const program = { exec: ['sh', '-c', `test -e started && exit; touch started; ${script}; sleep infinity`] };
    return runAlone(temporaryFolder({}), '', { ...options, key: 'exec', program }).lines;
  }

  it('fills the disk for a while', () => {
    const script = 'for nth in 1 2 3; do head -c 9999 /dev/zero 2>&1 >> file && echo written; sleep 2; done';
    const lines = linesOf(script, { faults: [{ at: '1s', 'disk-full': 'main', for: '2s' }] });
    expect(lines).toEqual(['written', expect.stringContaining('No space left on device'), 'written']);
  });

  it('fails a sync', () => {
    const lines = linesOf('echo data > file; sync file', { scenario: { disk: { 'fail-sync': '100%' } } });
    expect(lines).toEqual([expect.stringContaining('Input/output error')]);
  });

  it('pauses child processes too', () => {
    const script = 'start=$(date +%s); (sleep 2; echo $(($(date +%s) - start))) & wait';
    expect(linesOf(script, { faults: [{ at: '1s', pause: 'main', for: '4s' }] })).toEqual(['5']);
  });
});
