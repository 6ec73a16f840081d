/** When a search of programs announces an entry, and which findings get one. */
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import type { ExplorationOptions } from '../../../src/search/explore.ts';
import { runExploration } from '../../support/exploration.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const scriptOf = (name: string) => resolve(`test/support/fixtures/programs/sabotage/${name}.mjs`);

function explore(bugs: string, options: Partial<ExplorationOptions>) {
  const scenario = {
    name: 'chat',
    programs: {
      server: { run: scriptOf('server'), restart: '1s', files: { '/data/': '' }, env: { BUGS: bugs } },
      client: { run: scriptOf('client'), role: 'client', count: 2, after: ['server'] },
    },
    topology: { rooms: ['general'] },
    heal: { within: '30s' },
    chaos: ['disconnects', 'crashes'],
  };
  const folder = temporaryFolder({ 'tutti.yaml': JSON.stringify(scenario) });
  const prepared = prepareScenario(join(folder, 'tutti.yaml'), {});
  const plan = { regressions: [], scenarios: [{ input: prepared.input, prepared }] };
  return runExploration(plan, { seeds: 'default', ...options });
}

it('announces a finding of the first run before any further profiling, which --stop-on-first skips', async () => {
  const eventsWith = async (stopOnFirst: boolean) => {
    const events: string[] = [];
    const listener = { onRunStart: () => events.push('run'), onEntry: () => events.push('entry') };
    await explore('only-echoes', { seeds: 1, stopOnFirst, listener });
    return events.join(' ');
  };
  expect(await eventsWith(false)).toMatch(/^run( entry)+ run/);
  expect(await eventsWith(true)).toMatch(/^run( entry)+$/);
});

it('gives a second cause its own file, and does not count the first again after the final crash', async () => {
  const crash = 'crashes-twice/server/quiet-quiet';
  const { scenarios } = await explore('repeats-after-restart stores-retries', { tests: ['reconnects/client', crash] });
  const entries = scenarios.flatMap((scenario) => scenario.entries);
  expect(entries.map(({ file, failure }) => [file, failure.finding.test])).toEqual([
    ['chat-duplicated-disconnects.json', 'reconnects/client'],
    ['chat-duplicated-crashes.json', crash],
  ]);
  expect(entries[1]?.tests.map(({ name }) => name)).toEqual(['crashes-when-idle/server', crash].sort());
  for (const { report } of entries) expect(report.timeline).not.toEqual([]);
});
