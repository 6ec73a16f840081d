import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../src/api/inputs.ts';
import { defined } from '../../src/base/assert.ts';
import { defineProtocol, type Message, type NodeId } from '../../src/contract/index.ts';
import { execute } from '../../src/run/execution.ts';
import { materializeExecution, recordedAttackOf } from '../../src/run/materialize.ts';
import { failureOf } from '../../src/search/failures/failure.ts';
import { tryVariations } from '../../src/search/failures/variations.ts';
import { executePrepared, runOptionsOf } from '../../src/search/load/prepare.ts';
import { scheduleOfSeed } from '../../src/simulator/random/index.ts';

function seeds(count: number) {
  return Array.from({ length: count }, (_, nth) => scheduleOfSeed(String(2 + nth)));
}

/** Delivers when all peers have the message, or after a timeout, because it takes silence for a crash. */
const impatient = (timeoutUs: number) =>
  defineProtocol<{ kind: 'data'; message: Message }>({
    name: 'impatient',
    model: { links: 'reliable', failures: 'crash-stop', faulty: 'minority' },
    guarantees: { order: 'none', persisted: false },
    peer(host) {
      const missing = new Map<string, Set<NodeId>>();
      function finish(message: Message): void {
        missing.set(message.id, new Set());
        host.clearTimer(message.id);
        host.deliver(message);
      }
      function broadcast(message: Message): void {
        missing.set(message.id, new Set(host.others));
        host.setTimer(message.id, timeoutUs, () => finish(message));
        for (const peer of host.others) host.send(peer, { kind: 'data', message });
      }
      return {
        broadcast,
        receive(from, { message }) {
          if (!missing.has(message.id)) broadcast(message);
          const peers = missing.get(message.id);
          if (peers?.delete(from) && peers.size === 0) finish(message);
        },
      };
    },
  });

function findFailure() {
  const prepared = prepareScenario({ protocol: 'impatient', chaos: 'everything' }, { protocol: impatient(2_000_000) });
  const schedule = seeds(400).find((each) => executePrepared(prepared, each).result.verdict === 'failed');
  return defined(schedule && failureOf(prepared, schedule, 'test'), 'a failure');
}

describe('the adversary', () => {
  it('cuts peers off, outwaits their timers and crashes them, and the failure lists these faults', () => {
    const failure = findFailure();
    expect(failure.violation.check).toBe('uniformity');
    expect(failure.schedule.faults?.map(({ fault }) => fault.verb)).toContain('crash');
  });

  it.each(['rooms', 'viewstamped-replication', 'uniform-reliable'])(
    'is not needed to repeat a run of %s',
    (protocol) => {
      const prepared = prepareScenario({ protocol, chaos: 'everything' }, {});
      for (const schedule of seeds(6)) {
        const options = runOptionsOf(prepared, schedule);
        const attacked = execute(options, { recordDecisions: true });
        for (const recorded of [{ ...schedule, ...recordedAttackOf(attacked) }, materializeExecution(attacked)]) {
          const { simulator, nemesis } = execute({ ...options, schedule: recorded }, {});
          expect([simulator.digest.hex(), nemesis.hasAdversary]).toEqual([attacked.simulator.digest.hex(), false]);
        }
      }
    },
  );

  it('attacks again to test a fix, so that a longer timeout is none', () => {
    const failure = findFailure();
    const slower = prepareScenario({ protocol: 'impatient' }, { protocol: impatient(12_000_000) });
    expect([...tryVariations(failure, slower)].at(-1)).toMatchObject({
      verdict: 'failed',
      change: 'a new attack of the adversary',
    });
  });

  it('chooses clients for a fault of clients', () => {
    const prepared = prepareScenario(
      {
        protocol: 'chat-server',
        adversary: { timeout: '20ms' },
        faults: [{ when: 'adversary', disconnect: 'chosen' }],
      },
      {},
    );
    expect(seeds(10).some((schedule) => executePrepared(prepared, schedule).result.faults.has('disconnect'))).toBe(
      true,
    );
  });

  it('gives commands', () => {
    const prepared = prepareScenario({ protocol: 'rooms', chaos: 'everything' }, {});
    expect(
      seeds(20).some((schedule) => execute(runOptionsOf(prepared, schedule), {}).nemesis.commands.length > 0),
    ).toBe(true);
  });

  it('leaves two correct peers, even if all may crash', () => {
    const model = { failures: 'crash-stop', faulty: 'all' } as const;
    const faults = [{ when: 'adversary', crash: 'chosen' }] as const;
    const prepared = prepareScenario(
      { protocol: 'eager-reliable', model, topology: { clients: 4 }, adversary: { timeout: '10ms' }, faults },
      {},
    );
    const crashes = seeds(10).map((schedule) => executePrepared(prepared, schedule).result.faults.get('crash') ?? 0);
    expect(Math.max(...crashes)).toBe(2);
  });

  it.each([
    [{ at: '1s', crash: 'chosen' }, 'but this fault has another timing'],
    [{ when: 'adversary', every: '1s', crash: 'chosen' }, '"every" cannot be used with "when"'],
  ] as const)('rejects %j', (fault, message) => {
    expect(() => prepareScenario({ protocol: 'rooms', faults: [fault] }, {})).toThrow(message);
  });
});
