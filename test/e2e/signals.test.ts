/** Signals to the command while a run blocks its main thread. */
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { loadFailure } from '../../src/api/index.ts';
import { reportSchema } from '../../src/report/index.ts';
import { startTutti } from '../support/command.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

/** Prints a line when its run has begun. Its timers then keep the run busy for 80 million events. */
const busyProtocol = `import { relay } from '${resolve('test/fixtures/protocols/relay.ts')}';
export default relay('busy', (host) => {
  console.log('running');
  const tick = () => host.setTimer('tick', 500, tick);
  tick();
});`;

const busy = `protocol: ./busy.ts
topology: { clients: 2, rooms: 1 }
workload: { broadcasts: 2, every: 11h }
limits: { events: 1000000000, virtual: 24h }
`;

const lossy = `protocol: newsfeed
topology: { clients: 2, rooms: 1 }
workload: { broadcasts: 4, every: 5ms }
network: { loss: 40% }
`;

async function interrupted(words: readonly string[], signal: NodeJS.Signals) {
  const folder = temporaryFolder({ 'busy.ts': busyProtocol, 'busy.yaml': busy, 'lossy.yaml': lossy });
  const interruptAt = () => command.err().includes('running');
  const command = startTutti(folder, [...words, 'lossy.yaml', 'busy.yaml', '--json'], { interruptAt, signal });
  const { code, out } = await command.ended;
  const failures = readdirSync(join(folder, 'failures')).map((name) => loadFailure(join(folder, 'failures', name)));
  return { code, out, failures };
}

it.each([
  ['run', 'SIGINT'],
  ['run', 'SIGTERM'],
  ['explore --workers 0', 'SIGINT'],
  ['explore --workers 0', 'SIGTERM'],
] as const)('tutti %s ends its run at %s, and reports and keeps the failure before it', async (words, signal) => {
  const { code, out, failures } = await interrupted(words.split(' '), signal);
  const { runs } = reportSchema.parse(JSON.parse(out));
  expect([code, failures.length]).toEqual([130, 1]);
  expect(runs).toMatchObject([{ scenario: 'lossy', verdict: 'failed' }]);
});

it('tutti run has saved a failure before it is killed', async () => {
  const { code, failures } = await interrupted(['run'], 'SIGKILL');
  expect([code, failures.length]).toEqual([null, 1]);
});
