import { expect, it } from 'vitest';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

describeLinux('the usage of a Linux program', [], () => {
  it('counts the events of its timers', () => {
    const programs = { main: { exec: ['sh', '-c', 'for i in $(seq 20); do sleep 0.01; done; sleep infinity'] } };
    const { usage } = runAlone(temporaryFolder({}), '', { within: '1s', scenario: { programs } }).result;
    expect(usage?.programs).toMatchObject([{ program: 'main', boots: { count: 1 } }]);
    expect(usage?.programs[0]?.timers.events).toBeGreaterThanOrEqual(20);
  });

  it('has the CPU time of ended child processes, and not that of the simulator', () => {
    const programs = {
      busy: { exec: ['sh', '-c', "sh -c 'i=0; while [ $i -lt 200000 ]; do i=$((i+1)); done'; sleep infinity"] },
      main: { exec: 'sleep infinity' },
    };
    const { usage } = runAlone(temporaryFolder({}), '', { within: '1s', scenario: { programs } }).result;
    const [busyMs = 0, idleMs = 0] = usage?.programs.map(({ cpuMs }) => cpuMs) ?? [];
    expect(idleMs).toBeGreaterThan(0);
    expect(busyMs).toBeGreaterThan(3 * idleMs);
  });
});
