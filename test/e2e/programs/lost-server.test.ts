/** The end of a run in which a server stays down for good. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import { explainableRun, withEvidence } from '../../../src/search/load/explainable-run.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const sources = {
  // Stores each message. With HIDES it never returns one, as a primary that has not replicated yet.
  'server.cjs': `const messages = [];
    require('http').createServer(async (request, response) => {
      const text = await require('stream/consumers').text(request);
      if (text) require('fs').appendFileSync('log', text, { flush: true });
      if (text && !process.env.HIDES) messages.push(text);
      response.end(JSON.stringify(messages));
    }).listen(80);
    // A fault exempts only the exits of programs that have talked to its node.
    fetch('http://a').catch(() => {});
    if (process.env.EXIT_MS) setTimeout(() => process.exit(3), Number(process.env.EXIT_MS));`,
  // Reads from both servers, and sends to the first that answers.
  'client.cjs': `const { user } = require('tutti/user');
    const ask = (host, body) =>
      fetch('http://' + host, { method: 'POST', body, signal: AbortSignal.timeout(300) }).then((answer) => answer.json());
    user.on('broadcast', ({ text }) => ask('a', text).catch(() => ask('b', text)).then(() => user.acknowledged(text)));
    const seen = new Set();
    const deliver = (text) => seen.has(text) || (seen.add(text), user.delivered('general', text));
    setInterval(() => ['a', 'b'].map((host) => ask(host).then((texts) => texts.forEach(deliver), () => {})), 500);`,
};

function runWith(envOfA: object, envOfB: object, ...faults: readonly object[]) {
  const scenario = JSON.stringify({
    programs: {
      a: { run: 'server.cjs', ready: 80, env: envOfA },
      b: { run: 'server.cjs', after: ['a'], restart: '100ms', env: envOfB },
      client: { run: 'client.cjs', role: 'client', after: ['a', 'b'] },
    },
    topology: { rooms: ['general'] },
    guarantees: { order: 'none', history: 'none' },
    operations: [{ at: '100ms', client: 'c1', broadcast: 'general' }],
    heal: { within: '3s' },
    faults: [{ at: '1s', 'power-loss': 'a', restart: 'never' }, ...faults],
  });
  const prepared = prepareScenario(join(temporaryFolder({ ...sources, 'tutti.yaml': scenario }), 'tutti.yaml'), {});
  return withEvidence(explainableRun({ system: prepared, case: caseOf(prepared.scenario, '1') }));
}

it('nothing waits for a lost server to be ready', () => {
  expect(runWith({}, {}, { at: '2s', crash: 'b' }).verdict).toBe('passed');
});

it('a message that only a lost server has stored is lost', () => {
  expect(runWith({ HIDES: 'yes' }, {}).findings[0]?.kind).toBe('lost');
});

it('a lost server does not exempt a crash long after the heal', () => {
  expect(runWith({}, { EXIT_MS: '5500' }).findings[0]?.description).toContain('without a recent fault');
});
