/** A change that only narrows the window of a bug, or raises its limit, is no fix. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { caseOf } from '../../../src/scenario/index.ts';
import { failureOf } from '../../../src/search/failures/failure.ts';
import { failureText } from '../../../src/search/failures/file-text.ts';
import { withTests } from '../../support/cases.ts';
import { tutti } from '../../support/command.ts';
import { preparedOf } from '../../support/failures.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const scriptOf = (name: string) => resolve(`test/support/fixtures/programs/sabotage/${name}.mjs`);

/** `extent` is the number that the bug has. */
async function failureWith(bug: string, extent: number, keys: string, tests: Parameters<typeof withTests>[1] = {}) {
  const folder = temporaryFolder({
    'tutti.yaml': `programs:
  server:
    run: ${scriptOf('server')}
    restart: 100ms
    files: { /data/: '' }
    env: { BUGS: ${bug}, EXTENT: ${extent} }
  client: { run: ${scriptOf('client')}, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
heal: { within: 10s }
${keys}
`,
  });
  const scenario = join(folder, 'tutti.yaml');
  const file = join(folder, 'failure.json');
  const system = preparedOf(scenario);
  const stated = caseOf(system.scenario);
  const given = Object.keys(tests).length === 0 ? stated : withTests(stated, tests);
  writeFileSync(file, failureText(failureOf(system, given)!, file));
  return {
    keepWith: async (env: object) => {
      const line = `env: ${JSON.stringify({ BUGS: bug, EXTENT: extent, ...env })}`;
      writeFileSync(scenario, readFileSync(scenario, 'utf8').replace(/env: .*/, line));
      return JSON.parse((await tutti(folder, ['keep', file, '--json'])).out).files[0];
    },
    addToScenario: (line: string) => writeFileSync(scenario, `${readFileSync(scenario, 'utf8')}${line}\n`),
  };
}

const variation = (change: string, verdict: string) => ({ change: expect.stringMatching(change), verdict });

const notFixed = (change: string) => ({
  exitCode: 1,
  variations: expect.arrayContaining([variation(change, 'failed')]),
});

const fixed = {
  exitCode: 0,
  variations: expect.arrayContaining([
    variation('during the delivery of', 'passed'),
    variation('10 times the message counts and durations', 'passed'),
  ]),
};

const message = 'operations: [{ at: 1s, client: c1, broadcast: general, text: hi }]';

it.each([
  ['before a harmless one', '{ at: 1.2s, crash: server, restart: 100ms }, { at: 3s, disconnect: c2 }'],
  [
    'after an event',
    '{ after: { sent: data, from: server }, from: 1s, until: 2s, wait: 200ms, crash: it, restart: 100ms }',
  ],
])('a fault %s moves to each step of the message', async (_, fault) => {
  const { keepWith } = await failureWith('saves-late', 500, `${message}\nfaults: [${fault}]`);
  expect(await keepWith({ EXTENT: 1 })).toMatchObject(notFixed('crash-\\w+ during the delivery of c1-1'));
  expect(await keepWith({ BUGS: 'none' })).toMatchObject(fixed);
});

it('a fault moves into the phase of the message, and the later phases still end', async () => {
  const late = [
    { lasts: '1s' },
    { until: 'acknowledged', operations: [{ at: '0s', trips: 2, client: 'c1', broadcast: 'general', text: 'hi' }] },
    { lasts: '2s', faults: [{ at: '200ms', trips: 1, crash: 'server', restart: '100ms', through: 3 }] },
    { until: { reconnected: ['c2'] } },
  ];
  const { keepWith } = await failureWith('saves-late', 500, '', { late });
  expect(await keepWith({ EXTENT: 1 })).toMatchObject(notFixed('crash-server during the delivery of c1-1'));
  expect(await keepWith({ BUGS: 'none' })).toMatchObject(fixed);
});

it('counts and lengths grow, also default ones, within the limits of the current scenario', async () => {
  const backlog = 'workload: { broadcasts: 40, every: 30ms, senders: [c1] }\nfaults: [{ at: 0.1s, disconnect: c2 }]';
  const { keepWith, addToScenario } = await failureWith('replays-only-the-newest', 2, backlog);
  expect(await keepWith({ EXTENT: 45 })).toMatchObject(notFixed('10 times the message counts and durations'));
  addToScenario('limits: { absence: 1s }');
  expect((await keepWith({ EXTENT: 45 })).exitCode).toBe(0);
});

it('a large size grows, up to the one that the current scenario states', async () => {
  const large =
    'operations: [{ at: 1s, client: c1, broadcast: general, size: 10kB }]\nfaults: [{ at: 2s, disconnect: c2 }]';
  const { keepWith, addToScenario } = await failureWith('drops-large-messages', 8_000, large);
  addToScenario('limits: { absence: 3s }');
  const refused = await keepWith({ EXTENT: 16000 });
  expect(refused).toMatchObject(notFixed('larger messages'));
  // The message comes after a silence of one second.
  expect(refused.variations).toContainEqual(variation('3 times the message counts and durations', 'passed'));
  addToScenario('workload: { size: 16B..12kB }');
  expect((await keepWith({ EXTENT: 16000 })).exitCode).toBe(0);
});
