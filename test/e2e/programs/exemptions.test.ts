/** Broken servers that hide behind a fault, each beside a sound twin. */
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { outcomeOf, runChat } from '../../support/fixture-chat.ts';

const everyMessage = (mistake: string) => ({ MISTAKES: JSON.stringify({ '': mistake }) });
const fiveMessages = (mistake: string) => ({ MISTAKES: JSON.stringify({ '^c1-(3|6|9|12|15) ': mistake }) });

function runFeed(env: object, keys: object = {}) {
  const program = (name: string) => ({
    run: resolve(`test/support/fixtures/programs/feed/${name}.mjs`),
    restart: '200ms',
  });
  return runChat('', {
    programs: {
      server: { ...program('server'), env, after: ['unused'] },
      unused: program('server'),
      client: { ...program('client'), role: 'client', count: 2, after: ['server'] },
    },
    guarantees: { to: 'connected' },
    workload: { broadcasts: 16, every: '2s', senders: ['c1'] },
    ...keys,
  });
}

it.each([
  ['drops', 'lost'],
  ['fails', 'send-failed'],
  ['rejects-listeners', 'late'],
])('a server that %s after a restart must recover within heal.within', (mistake, kind) => {
  const faults = [{ at: '3s', crash: 'server', restart: '100ms' }];
  expect(outcomeOf(runFeed({ ...everyMessage(mistake), OUTAGE_S: '20' }, { faults }))).toBe(kind);
  expect(outcomeOf(runFeed({ ...everyMessage(mistake), OUTAGE_S: '8' }, { faults }))).toBe('passed');
});

it.each([
  ['drops', 'a pause of an unused program', { faults: [{ at: '0s', pause: 'unused', for: '30s' }] }],
  ['fails', 'packet loss', { network: { loss: '1%' } }],
  ['drops', 'packet loss', { network: { loss: '1%' }, guarantees: { delivery: 'at-most-once' } }],
])('a server that %s messages is not exempted by %s', (mistake, _, keys) => {
  const kind = mistake === 'fails' ? 'send-failed' : 'lost';
  expect(runFeed(fiveMessages(mistake), keys).counts.violated).toEqual({ [kind]: 5 });
  expect(outcomeOf(runFeed({}, keys))).toBe('passed');
});

it("an operator's command may lose messages like a fault, until heal.within has passed", () => {
  const keys = { operations: [{ at: '3s', node: 'server', command: 'rebalance' }] };
  expect(outcomeOf(runFeed({ ...everyMessage('drops'), OUTAGE_S: '4' }, keys))).toBe('passed');
  expect(outcomeOf(runFeed({ ...everyMessage('drops'), OUTAGE_S: '20' }, keys))).toBe('lost');
});

it.each([
  ['1d', 'passed'],
  ['3d', 'lost'],
])('a server that keeps a day, and whose clock steps by two, under `history: %s` gives %s', (history, outcome) => {
  const program = (name: string) => ({
    run: resolve(`test/support/fixtures/clients/${name}.mjs`),
    env: { TRAITS: 'keeps-a-day' },
  });
  const client = { ...program('client'), role: 'client', count: 2, after: ['server'] };
  const faults = [
    { at: '300ms', disconnect: 'c2', for: '600ms' },
    { at: '700ms', 'clock-step': 'server', by: '2d', direction: 'forward' },
  ];
  const run = runChat('', { programs: { server: program('server'), client }, guarantees: { history }, faults });
  expect(outcomeOf(run)).toContain(outcome);
});

it('a fault of a program that was called only at the start exempts nothing', () => {
  const faults = [{ at: '5s', pause: 'unused', for: '25s' }];
  expect(runFeed({ ...fiveMessages('drops'), GREETS: 'unused' }, { faults }).counts.violated).toEqual({ lost: 5 });
});

it('a server that ends a durable subscription instead of delivering does not pass', () => {
  expect(runFeed(fiveMessages('kicks'), { guarantees: { to: 'subscribed' } }).verdict).not.toBe('passed');
});

it('a server that closes connections instead of delivering is inconclusive', () => {
  expect(runFeed(fiveMessages('kicks'))).toMatchObject({
    verdict: 'inconclusive',
    questions: [{ kind: 'undecided' }],
  });
});

it('a disconnect at the very end of the workload does not outlast the heal', () => {
  expect(outcomeOf(runFeed({}, { operations: [{ at: '40s', disconnect: 'c1' }] }))).toBe('passed');
});
