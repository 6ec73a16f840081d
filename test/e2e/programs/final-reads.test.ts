import { join } from 'node:path';
import { expect, it } from 'vitest';
import { checkedLines, gapLines } from '../../../src/report/checked-lines.ts';
import { countersOf } from '../../../src/search/totals/of-run.ts';
import { chatProgram, lateCrash, outcomeOf, questionsOfRuns, runChat } from '../../support/fixture-chat.ts';
import { simulateWithoutTimeline } from '../../support/simulate-case.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** The bugs of the chat hit the third message. */
const threeMessages = { workload: { broadcasts: 3, every: '100ms', senders: ['c1'] }, heal: { within: '3m' } };

it('tells a slow message from one that a probe has released', () => {
  expect(outcomeOf(runChat('slow', threeMessages))).toBe('passed');
  const { stuck } = runChat('lost-wake-up', threeMessages);
  expect(stuck?.stalledMessage?.messageId).toBe('c1-3');
});

it('waits only once for a lost message that no probe can overtake', () => {
  const keys = { ...threeMessages, guarantees: { order: 'none' }, limits: { virtual: '5m' } };
  expect(outcomeOf(runChat('skip', keys))).toBe('not-delivered');
});

it('waits for a duplicate that a long timer sends', () => {
  expect(outcomeOf(runChat('redeliver no-dedupe', threeMessages))).toBe('duplicated');
});

it('reads the history without a restart', () => {
  expect(outcomeOf(runChat('window'))).toBe('lost');
});

it('lets a fresh client wait for a slow history, and for duplicates in it', () => {
  expect(outcomeOf(runChat('slow-history', threeMessages))).toBe('passed');
  expect(outcomeOf(runChat('history-twice no-dedupe', threeMessages))).toBe('duplicated');
});

it('lets a fresh client that has the newest message wait for the older ones', () => {
  expect(outcomeOf(runChat('newest-first', { ...threeMessages, guarantees: { order: 'none' } }))).toBe('passed');
});

it('ends a read before its missing messages expire', () => {
  expect(outcomeOf(runChat('window', { heal: { within: '3m' }, guarantees: { history: '1m' } }))).toBe('lost');
});

it('passes if a bounded history has dropped all messages from before the restart', () => {
  const faults = [{ at: '250ms', crash: 'server', restart: '10ms' }];
  expect(runChat('window', { faults, guarantees: { history: 6 } })).toMatchObject({
    verdict: 'passed',
    persistence: 'not-exercised',
  });
});

it('reports a history that no client can read, which is no pass after a restart', () => {
  const counters = countersOf(runChat('live'));
  expect(gapLines(counters).join()).toContain('history not checked');
  expect(checkedLines(counters).join()).toMatch(/waited .* for late duplicates/);
  const keys = { faults: [...lateCrash.faults, { at: '4s', pause: 'c1', for: '1ms' }] };
  const runs = [runChat('live memory', keys), runChat('plain', keys)];
  expect(questionsOfRuns(runs)).toMatchObject([{ kind: 'history' }]);
});

it('names the servers whose persistence is untested', () => {
  const server = chatProgram('server', 'memory');
  const programs = { server, idle: server, client: { ...chatProgram('client', ''), role: 'client', count: 2 } };
  const run = runChat('', { programs, faults: [{ at: '2s', crash: 'idle', restart: '100ms' }] });
  expect(gapLines(countersOf(run))).toContain('persistence was tested only for idle: server did not restart');
});

/** Clients poll a list. `onText` is their code for each new entry. The subscription of c3 is never answered. */
function runPollers(count: number, onText: string, keys: object) {
  const programs = {
    server: { run: './server.mjs' },
    client: { run: './client.mjs', role: 'client', count, after: ['server'] },
  };
  const folder = temporaryFolder({
    'tutti.yaml': JSON.stringify({ programs, topology: { rooms: ['general'] }, heal: { within: '20s' }, ...keys }),
    'server.mjs': `import { createServer } from 'node:http';
      const texts = [];
      createServer(({ url }, response) => {
        if (url !== '/') texts.push(decodeURIComponent(url.slice(1)));
        response.end(JSON.stringify(texts));
      }).listen(80);`,
    'client.mjs': `import { setTimeout as sleep } from 'node:timers/promises';
      import { defineClient } from 'tutti/user';
      const call = async (text) => (await fetch('http://server/' + encodeURIComponent(text))).json();
      defineClient({
        send: (_, { text }) => call(text),
        async *receive(_, { subscribed, closed }) {
          if (process.env.HOSTNAME === 'c3') await closed;
          subscribed();
          for (let seen = 0; ; await sleep(2000)) for (const text of (await call('')).slice(seen)) { seen++; ${onText} }
        },
      });`,
  });
  return simulateWithoutTimeline(join(folder, 'tutti.yaml'));
}

it('gives a slow worker the time for its probe', () => {
  const faults = [{ at: '3s', pause: 'c1', for: '10ms' }];
  const keys = { guarantees: { to: 'one' }, workload: { broadcasts: 1 }, faults };
  expect(outcomeOf(runPollers(1, 'if (seen > 1) yield await sleep(12000, { text });', keys))).toBe('lost');
});

it('is stuck if the subscription of a sender is never acknowledged', () => {
  const operations = ['c1', 'c3'].map((client) => ({ at: '1s', client, broadcast: 'general' }));
  const { stuck } = runPollers(3, 'yield { text };', { guarantees: { to: 'subscribed' }, operations });
  expect(stuck).toMatchObject({ cause: 'cannot-receive', nodes: ['c3'] });
});

it('is stuck if a join is never acknowledged, although another client had a fault', () => {
  const { stuck } = runChat('', {
    topology: { rooms: { general: { members: ['c2'] } } },
    programs: {
      server: chatProgram('server', ''),
      client: { ...chatProgram('client', 'deaf-join'), role: 'client', count: 2 },
    },
    workload: { broadcasts: 3, senders: ['c2'] },
    operations: [{ at: '1s', client: 'c1', join: 'general' }],
    faults: [{ at: '1s', pause: 'c2', for: '10ms' }],
  });
  expect(stuck).toMatchObject({ cause: 'cannot-receive', nodes: ['c1'] });
});
