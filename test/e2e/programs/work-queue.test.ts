import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { exploreScenarios } from '../../../src/cli/commands/explore.ts';
import { fakeTerminal } from '../../support/fake-terminal.ts';
import { chatProgram, lateCrash, runChat } from '../../support/fixture-chat.ts';
import { causesOf } from '../../support/results.ts';
import { simulateWithoutTimeline } from '../../support/simulate-case.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** The fixture sends as `producer1`, and consumes under any other name. */
function queueFile({ traits = '', workerRole = 'client', sender = 'producer', last = '' }): string {
  const program = (file: string, keys: object) =>
    JSON.stringify({ ...chatProgram(file, `queue roles ${traits}`), ...keys });
  const text = `programs:
  server: ${program('server', {})}
  worker: ${program('client', { role: workerRole, count: 2, after: ['server'] })}
  producer: ${program('client', { role: 'client', after: ['server'] })}
topology: { rooms: [general] }
guarantees: { to: one }
heal: { within: 40s }
workload: { broadcasts: 6, every: 100ms, senders: [${sender}] }
${last}
`;
  return join(temporaryFolder({ 'queue.yaml': text }), 'queue.yaml');
}

describe('a mistake in the setup', () => {
  it.each([
    [{ workerRole: 'server' }, /queue.yaml:3:11: program worker: worker\d reports .*; add `role: client`/],
    [{ sender: 'worker1' }, /queue.yaml:8:51: program worker: worker1 cannot send .*`workload.senders`/],
  ])('ends an exploration with one error, and no finding: %j', async (mistake, error) => {
    const { terminal, printed, logged } = fakeTerminal();
    const out = join(temporaryFolder(), 'failures');
    const file = queueFile({ ...mistake, last: 'chaos: everything' });
    const exitCode = await exploreScenarios([file], { seeds: '8', workers: '0', out }, terminal, {});
    expect({ exitCode, printed, logged }).toEqual({ exitCode: 2, printed: [], logged: [expect.stringMatching(error)] });
  });

  it('is a warning if a listener is missing after a fault', () => {
    const file = queueFile({ sender: 'worker1', last: 'faults: [{ at: 1s, crash: server, restart: 1s }]' });
    const { verdict, warnings } = simulateWithoutTimeline(file);
    expect(verdict).not.toBe('passed');
    expect(warnings).toEqual([expect.stringContaining('worker cannot send messages')]);
  });
});

describe('a client that adds its listener once it is connected', () => {
  const operations = [
    { at: '0s', disconnect: 'c2' },
    { at: '1s', client: 'c2', broadcast: 'general' },
    { at: '40s', connect: 'c2' },
  ];
  it.each([{ faults: [{ at: '0s', disconnect: 'c2', for: '40s' }] }, { operations }])(
    'may be offline for a long time: %j',
    (keys) => {
      const result = runChat('late-listener', { guarantees: { to: 'connected' }, ...keys });
      expect(result).toMatchObject({ verdict: 'passed', warnings: [] });
    },
  );
});

describe('a wrong use of tutti/user', () => {
  it('is a finding after a fault', () => {
    expect(causesOf(runChat('misuse-offline', lateCrash).findings)).toMatchObject([{ check: 'misused' }]);
  });

  it('is an error before the first fault', () => {
    const file = queueFile({ workerRole: 'server', last: 'faults: [{ at: 1s, crash: server, restart: 1s }]' });
    expect(() => simulateWithoutTimeline(file)).toThrow('add `role: client`');
  });
});

describe('the clients', () => {
  it('have the names of their programs, in findings and in the ids of messages', () => {
    const [violation] = simulateWithoutTimeline(queueFile({ traits: 'drop' })).findings;
    expect(violation?.description).toMatch(/^producer1-\d+ /);
  });
});
