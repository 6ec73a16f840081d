import { expect, it } from 'vitest';
import { runAlone } from '../../support/single-program.ts';
import { compile, describeLinux, expectSameOutput } from './compare.ts';

describeLinux('signals, time and process state behave as on Linux', ['gcc'], () => {
  it('signals.c', () => void expectSameOutput('signals.c', { seeds: [1, 2], childCrashes: ['SIGSEGV', 'SIGABRT'] }));

  it.each(['children.c', 'stop-signals.c', 'timers.c', 'ipc.c', 'robust-futexes.c', 'system.c'])('%s', (file) => {
    expectSameOutput(file, { seeds: [1, 2] });
  });

  it('loops on the clock and on sched_yield end soon', () => {
    const { lines } = runAlone(compile('short-loops.c'), 'main', { key: 'exec' });
    expect(lines).toEqual(['sees a tick: 1', 'sees a tick: 1', 'a yield lets the other thread run: 1']);
  });

  it('a step of the wall clock moves only absolute deadlines, and a signal fault arrives', () => {
    const faults = [
      { at: '1s', 'clock-step': 'main', by: '5s', direction: 'back' },
      { at: '10s', signal: 'main', name: 'SIGHUP' },
    ];
    const { lines } = runAlone(compile('clock-step.c'), 'main', { key: 'exec', faults });
    expect(lines.toSorted()).toEqual(['absolute: 8', 'futex: 8', 'relative: 3', 'signal: 10', 'timerfd: 8']);
  });
});
