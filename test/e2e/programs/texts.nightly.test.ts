import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { replay, simulate } from '../../../src/api/index.ts';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { runExploration } from '../../support/exploration.ts';
import { inRotation } from '../../support/rotation.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const sseClient = join(import.meta.dirname, '../../../scenarios/examples/node/http-chat/client.mjs');

/** A chat over server-sent events. `onLarge` is its reaction to more than 5,000 bytes. */
function chat(onLarge: string, keys: object, lineBreak = '\\ndata: ') {
  const programs = {
    server: { run: './server.mjs' },
    client: { run: './client.mjs', role: 'client', count: 2, after: ['server'] },
  };
  const folder = temporaryFolder({
    'client.mjs': readFileSync(sseClient, 'utf8').replace('defineClient({', 'defineClient({ retry: true,'),
    'server.mjs': `import { createServer } from 'node:http';
      import { text } from 'node:stream/consumers';
      const listeners = [];
      createServer(async (request, response) => {
        if (request.method === 'GET') return listeners.push(response), response.flushHeaders();
        const message = await text(request);
        if (message.length > 5000) return ${onLarge};
        for (const each of listeners) each.write('data: ' + message.replaceAll('\\n', '${lineBreak}') + '\\n\\n');
        response.end();
      }).listen(3000);`,
    'chat.yaml': JSON.stringify({ programs, topology: { rooms: 1 }, guarantees: { to: 'connected' }, ...keys }),
  });
  return join(folder, 'chat.yaml');
}

/** Of the plan's first run, and of `name`. */
async function outcomeOf(name: string, file: string) {
  const prepared = prepareScenario(file, {});
  const plan = { regressions: [], scenarios: [{ input: prepared.input, prepared }] };
  // A selection passes only if one of its tests has had an effect.
  const tests = ['single-messages', name];
  const report = await runExploration(plan, { seeds: 'default', tests });
  for (const { failure } of report.scenarios.flatMap(({ entries }) => entries))
    expect(replay(failure, { scenario: file })).toMatchObject({ answer: 'occurs', result: { digest: failure.digest } });
  const { verdict, questions } = report.scenarios[0]?.tests.find((each) => each.name === name) ?? {};
  return { verdict, questions, passes: report.verdict === 'passed' };
}

const chaos = { chaos: [], heal: { within: '10s' } };
const refusal = { verdict: 'passed', questions: [], passes: true };
const failure = { verdict: 'failed', passes: false };

it.each(
  inRotation(5, [
    ['response.writeHead(413).end()', refusal],
    ['request.socket.destroy()', refusal],
    ['undefined', failure],
    ['response.end()', failure],
    ['process.exit(1)', failure],
  ]),
)('a large message that gets %s is %j', async (onLarge, outcome) => {
  expect(await outcomeOf('large-messages', chat(onLarge, chaos))).toMatchObject(outcome);
});

it('a stated size that is neither acknowledged nor rejected is a finding', async () => {
  const file = chat('undefined', { ...chaos, workload: { size: '0B..15000B' } });
  expect(await outcomeOf('large-messages', file)).toMatchObject(failure);
});

it('the plan finds a service that does not carry line breaks', async () => {
  const file = chat('undefined', { ...chaos, workload: { size: '40B' } }, '\\n');
  expect(await outcomeOf('line-breaks', file)).toMatchObject(failure);
});

it('a stated alphabet is required', () => {
  const keys = { workload: { broadcasts: 5, alphabet: 'multiline' } };
  expect(simulate(chat('undefined', keys)).verdict).toBe('passed');
  expect(simulate(chat('undefined', keys, '\\n')).verdict).toBe('failed');
});
