import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { defined } from '../../../src/base/assert.ts';
import { defineProtocol, type Message, type NodeId } from '../../../src/contract/index.ts';
import { type Execution, execute } from '../../../src/run/execution.ts';
import { recordedAttackOf, recordedCaseOf } from '../../../src/run/recorded-case.ts';
import type { Case } from '../../../src/scenario/index.ts';
import { failureOf } from '../../../src/search/failures/failure.ts';
import { attackRuns } from '../../../src/search/failures/variations.ts';
import { explainableRun } from '../../../src/search/load/explainable-run.ts';
import { caseOfSeed } from '../../../src/search/load/generated.ts';
import type { PreparedScenario } from '../../../src/search/load/prepare.ts';
import { randomSearchRuns } from '../../../src/search/random-search.ts';
import { forgetfulRelay, gapSkipper, polledStore, quorumOfTwo, retransmitter } from '../../support/small-protocols.ts';

function casesOf(system: PreparedScenario, count: number) {
  return Array.from({ length: count }, (_, nth) => caseOfSeed(system, String(2 + nth)));
}

/** Both recorded forms of the run must have its digest. */
function expectRepeatable(system: PreparedScenario, given: Case): Execution {
  const attacked = execute({ system, case: given, recordDecisions: true });
  for (const recorded of [recordedAttackOf(attacked) ?? given, recordedCaseOf(attacked)]) {
    const { simulator, nemesis } = execute({ system, case: recorded });
    expect([simulator.digest.hex(), nemesis.hasAdversary]).toEqual([attacked.simulator.digest.hex(), false]);
  }
  return attacked;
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
  const failing = casesOf(prepared, 400).find(
    (each) => explainableRun({ system: prepared, case: each }).result.verdict === 'failed',
  );
  return defined(failing && failureOf(prepared, failing), 'a failure');
}

describe('the adversary', () => {
  it('cuts peers off, outwaits their timers and crashes them, and the failure lists these faults', () => {
    const failure = findFailure();
    expect(failure.finding.check).toBe('uniformity');
    expect(failure.case.faults.map(({ verb }) => verb)).toContain('crash');
  });

  it.each([
    ['raft-chat', 24],
    ['viewstamped-replication', 8],
    ['uniform-reliable', 60],
  ])('is not needed to repeat a run of %s', (protocol, count) => {
    const prepared = prepareScenario({ protocol, chaos: 'everything' }, {});
    for (const given of casesOf(prepared, count)) expectRepeatable(prepared, given);
  });

  it.each([
    ['a backlog on one link of a sender that crashes', forgetfulRelay, 'undelivered'],
    ['the two of five peers that alone have delivered a message', quorumOfTwo, 'uniformity'],
    ['a timer that only a late packet starts', gapSkipper, 'total-order'],
    ['the loss of a server beside peers', polledStore({ lost: 1 }), 'acknowledged-lost'],
  ])('finds %s in the smoke tests', (_, protocol, check) => {
    const prepared = prepareScenario({ chaos: 'everything' }, { protocol });
    const failing = casesOf(prepared, randomSearchRuns.smoke).find((each) =>
      explainableRun({ system: prepared, case: each }).result.findings.some((finding) => finding.check === check),
    );
    expect(failing).toBeDefined();
  });

  // About one seed of 30 finds each.
  it.each([
    ['a corrupt log of the only node that two quorums share', 'bad-frame-is-end'],
    ['a change of voters that is cut off in its last round', 'change-without-joint'],
  ])('finds %s', (_, mutant) => {
    const prepared = prepareScenario({ protocol: 'raft-chat', chaos: 'everything' }, { mutant });
    const fails = (seed: number) =>
      explainableRun({ system: prepared, case: caseOfSeed(prepared, String(seed)) }).result.verdict === 'failed';
    expect(Array.from({ length: 250 }, (_, nth) => 1 + nth).some(fails)).toBe(true);
  });

  it.each([
    ['doubles up to 30 s', (attempt: number) => Math.min(30_000_000, 20_000 * 2 ** attempt)],
    ['is 30 s after the first retry', (attempt: number) => (attempt === 0 ? 20_000 : 30_000_000)],
  ])('waits for a backoff that %s', (_, backoffUs) => {
    const prepared = prepareScenario({ chaos: 'everything' }, { protocol: retransmitter(backoffUs) });
    expect(
      casesOf(prepared, 60).flatMap((each) => explainableRun({ system: prepared, case: each }).result.findings),
    ).toEqual([]);
  });

  it('ends a long attack early if the protocol retransmits all the while, and a replay ends there too', () => {
    const prepared = prepareScenario(
      {
        workload: { broadcasts: 0 },
        adversary: { timeout: '1m', for: '9m', broadcasts: 20 },
        faults: [{ when: 'adversary', partition: { between: ['chosen', 'chosen'] }, for: '9m' }],
      },
      { protocol: retransmitter(() => 10_000) },
    );
    const runs = casesOf(prepared, 2).map((each) => expectRepeatable(prepared, each));
    expect(runs.some(({ chaosEndUs }) => chaosEndUs < 9 * 60_000_000)).toBe(true);
    for (const { simulator } of runs) expect(simulator.events).toBeLessThan(50_000);
  });

  it.each(['c1', 'client'])('leaves a stated crash of %s its share of `faulty`', (crash) => {
    const prepared = prepareScenario(
      {
        protocol: 'uniform-reliable',
        topology: { clients: 3, rooms: 1 },
        workload: { broadcasts: 20, every: '500ms' },
        faults: [
          { when: 'adversary', crash: 'chosen', restart: 'never' },
          { at: '9s', crash, restart: 'never' },
        ],
      },
      {},
    );
    for (const each of casesOf(prepared, 20))
      expect(explainableRun({ system: prepared, case: each }).result).toMatchObject({ verdict: 'passed', unmet: [] });
  });

  it('attacks again to test a fix, so that a longer timeout is none', () => {
    const failure = findFailure();
    const slower = prepareScenario({ protocol: 'impatient' }, { protocol: impatient(6_000_000) });
    const attacks = attackRuns(defined(failure.attack, 'the attack'), (given) =>
      explainableRun({ system: slower, case: given }),
    );
    for (const { result } of attacks) if (result.verdict === 'failed') return;
    expect.fail('no new attack outlasts the timeout');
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
    expect(
      casesOf(prepared, 10).some((each) =>
        explainableRun({ system: prepared, case: each }).result.faults.has('disconnect'),
      ),
    ).toBe(true);
  });

  it('gives commands', () => {
    const prepared = prepareScenario({ protocol: 'raft-chat', chaos: 'everything' }, {});
    expect(
      casesOf(prepared, 20).some((each) =>
        execute({ system: prepared, case: each }).nemesis.adversaryOperations.some(
          ({ operation }) => operation.kind === 'command',
        ),
      ),
    ).toBe(true);
  });

  it('leaves a correct peer, even if all may crash', () => {
    const model = { failures: 'crash-stop', faulty: 'all' } as const;
    const faults = [{ when: 'adversary', crash: 'chosen' }] as const;
    const prepared = prepareScenario(
      { protocol: 'eager-reliable', model, topology: { clients: 4 }, adversary: { timeout: '10ms' }, faults },
      {},
    );
    const crashes = casesOf(prepared, 30).map(
      (each) => explainableRun({ system: prepared, case: each }).result.faults.get('crash') ?? 0,
    );
    expect(Math.max(...crashes)).toBe(3);
  });

  function wipedNodesOf(scenario: object): readonly (readonly string[])[] {
    const faults = [{ when: 'adversary', wipe: 'chosen' }] as const;
    const prepared = prepareScenario({ workload: { broadcasts: 5 }, faults, ...scenario }, {});
    return casesOf(prepared, 30).map((each) => {
      const { participants, counters } = execute({ system: prepared, case: each }).simulator;
      return participants.filter(({ id }) => counters.at('wipe', id) > 0).map(({ name }) => name);
    });
  }

  it('wipes replicas, and no other server of a layout', () => {
    const wiped = wipedNodesOf({ protocol: 'channel-servers', model: { lost: 1 } }).flat();
    expect(new Set(wiped.filter((name) => !/^c\d/.test(name)))).toEqual(new Set(['db']));
  });

  it('wipes only a minority of the peers of each room', () => {
    const small = ['c1', 'c2', 'c3'];
    const topology = { clients: 7, rooms: { small: { members: small }, large: { members: ['c4', 'c5', 'c6', 'c7'] } } };
    const runs = wipedNodesOf({ protocol: 'zab', model: { lost: 'minority' }, topology });
    expect(Math.max(...runs.map((wiped) => wiped.filter((name) => small.includes(name)).length))).toBe(1);
  });

  it.each([
    [{ at: '1s', crash: 'chosen' }, 'but this fault has another timing'],
    [{ when: 'adversary', every: '1s', crash: 'chosen' }, '"every" cannot be used with "when"'],
  ] as const)('rejects %j', (fault, message) => {
    expect(() => prepareScenario({ protocol: 'raft-chat', faults: [fault] }, {})).toThrow(message);
  });

  it('rejects a timeout below a millisecond', () => {
    expect(() => prepareScenario({ protocol: 'zab', adversary: { timeout: '7us' } }, {})).toThrow('at least 1ms');
  });
});
