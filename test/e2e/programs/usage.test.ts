import { describe, expect, it } from 'vitest';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const library = 'exports.poll = function again() {\n  setTimeout(again, -5);\n};';

/** Another timer with the same duration comes first, and a slower one fires all the time. */
function usageOf(source: string, faults: readonly object[] = []) {
  const folder = temporaryFolder({
    'main.cjs': `setTimeout(() => {}, 1);\nsetInterval(() => {}, 50);\n${source}`,
    'node_modules/poller/index.js': library,
  });
  const { result } = runAlone(folder, 'main.cjs', { within: '1500ms', faults, scenario: { heal: { within: '1s' } } });
  return result.usage?.programs ?? [];
}

describe('the usage of a program', () => {
  it.each([
    ['an interval', 'setInterval(() => {}, 1);', 'main.cjs:3'],
    ['a late interval', 'for (let i = 0; i < 1e3; i++) setTimeout(() => {});\nsetInterval(() => {}, 1);', 'main.cjs:4'],
    ['a chain of timeouts in a library', `require('poller').poll();`, 'poller/index.js:2'],
    ['a refreshed timeout', 'const timer = setTimeout(() => timer.refresh(), 1);', 'main.cjs:3'],
    [
      'a loop that sleeps',
      `(async () => {\nfor (;;) await require('timers/promises').setTimeout(1);\n})();`,
      'main.cjs:4',
    ],
  ])('names the line of %s', (_what, source, place) => {
    const { timers } = usageOf(source)[0]!;
    expect(timers.events).toBeGreaterThan(1_000);
    expect(timers.place).toContain(`${place}:`);
  });

  it('is found without the stack formatter of the program', () => {
    const source = 'Error.prepareStackTrace = () => process.exit(1);\nsetInterval(() => {}, 1);';
    expect(usageOf(source)[0]?.timers.place).toContain('main.cjs:4:');
  });

  it('counts each boot, and the CPU time of its threads', () => {
    const faults = [{ at: '500ms', crash: 'main', restart: '100ms' }];
    const usage = usageOf('', faults);
    expect(usage).toMatchObject([{ program: 'main', boots: { count: 2 } }]);
    if (process.platform === 'linux') expect(usage[0]?.cpuMs).toBeGreaterThan(0);
  });
});
