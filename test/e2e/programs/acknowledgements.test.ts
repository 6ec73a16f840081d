/** A system that has acknowledged messages has recovered only when it acknowledges them again. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { lateCrash, oneSender, runChat } from '../../support/fixture-chat.ts';
import { simulateWithoutTimeline } from '../../support/simulate-case.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const run = (traits: string) => runChat(traits, { ...oneSender, ...lateCrash });

it.each(['waits', 'timeout'])('a server that acknowledges nothing after its restart is stuck: %s', (client) => {
  const { verdict, stuck, findings } = run(`restart-ends-acks ${client}`);
  expect(verdict).toBe('failed');
  expect(stuck).toMatchObject({ cause: 'not-acknowledged', nodes: ['c1'] });
  expect(findings).toHaveLength(1);
});

it.each([{}, lateCrash])('is inconclusive if each send times out, although its message arrives: %j', (faults) => {
  expect(runChat('no-acks timeout', { ...oneSender, ...faults })).toMatchObject({
    verdict: 'inconclusive',
    questions: [{ kind: 'no-acknowledgement', reason: 'c1 never got an acknowledgement' }],
  });
});

it('needs no acknowledgement if the guarantees promise no outcome', () => {
  const keys = { ...oneSender, ...lateCrash, guarantees: { delivery: 'at-most-once' } };
  expect(runChat('restart-ends-acks timeout', keys).verdict).toBe('passed');
});

it.each([
  { trait: 'restart-loses-ack', probes: 3 },
  { trait: 'restart-loses-ack timeout', probes: 3 },
  { trait: 'late-ack', probes: 1 },
  { trait: 'no-acks', probes: 1 },
])('a server with $trait passes, and gets $probes probes', ({ trait, probes }) => {
  const { verdict, packets, broadcasts } = run(trait);
  expect(verdict).toBe('passed');
  expect(packets.broadcasts - broadcasts).toBe(probes);
});

it.each([
  { answer: 'await call(text)', verdict: 'passed' },
  { answer: 'await call(text); await new Promise(() => {})', verdict: 'failed' },
  {
    answer: "if (count++ === 0) throw new Rejected('no'); await call(text); await new Promise(() => {})",
    verdict: 'failed',
  },
])('a pipeline without timeouts whose send is `$answer` has $verdict', ({ answer, verdict }) => {
  const client = `import { defineClient, Rejected } from 'tutti/user';
    import { connect } from 'node:net';
    import { json } from 'node:stream/consumers';
    import { setTimeout as sleep } from 'node:timers/promises';
    const call = (text) => json(connect(3000, 'server').end(text));
    let count = 0;
    defineClient({
      reconnect: false,
      pipeline: true,
      async send(_, { text }) { ${answer}; },
      async *receive() {
        for (;; await sleep(500)) yield { list: await call(''), fromStart: true };
      },
    });`;
  const server = `const texts = [];
    require('net').createServer({ allowHalfOpen: true }, (socket) => {
      socket.setEncoding('utf8').on('data', (text) => texts.push(text));
      socket.on('end', () => socket.end(JSON.stringify(texts)));
    }).listen(3000);`;
  const scenario = {
    programs: {
      server: { run: './server.cjs' },
      client: { run: './client.mjs', role: 'client', count: 2, after: ['server'] },
    },
    topology: { rooms: ['general'] },
    workload: { broadcasts: 4, every: '100ms' },
    heal: { within: '10s' },
  };
  const folder = temporaryFolder({ 'client.mjs': client, 'server.cjs': server, 'chat.yaml': JSON.stringify(scenario) });
  expect(simulateWithoutTimeline(join(folder, 'chat.yaml')).verdict).toBe(verdict);
});
