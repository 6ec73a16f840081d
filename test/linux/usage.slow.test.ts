import { expect, it } from 'vitest';
import { runAlone } from '../support/single-program.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

describeLinux('the usage of a Linux program', [], () => {
  it('counts the events of its timers', () => {
    const programs = { main: { exec: ['sh', '-c', 'for i in $(seq 20); do sleep 0.01; done; sleep infinity'] } };
    const { usage } = runAlone(temporaryFolder({}), '', { within: '1s', scenario: { programs } }).result;
    expect(usage).toMatchObject([{ program: 'main', boots: { count: 1 } }]);
    expect(usage[0]?.timers.events).toBeGreaterThanOrEqual(20);
  });
});
