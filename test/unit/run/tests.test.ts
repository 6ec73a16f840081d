import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import { type WrittenPhase, withTests } from '../../support/cases.ts';
import { inlineScenario } from '../../support/inline-scenario.ts';
import { run } from '../../support/run.ts';

type Faults = WrittenPhase['faults'];

function runTests(ofOutage: Faults = [], ofCalm: Faults = []) {
  const system = inlineScenario('protocol: chat-server, topology: { clients: 2, rooms: [general] }');
  const messageAt = (at: string) => [{ at, client: 'c1', broadcast: 'general' }];
  const outage = [{ operations: messageAt('100ms'), faults: ofOutage }];
  const calm = [{ operations: messageAt('5s'), faults: ofCalm }];
  return run({ system, case: withTests(caseOf(system.scenario), { outage, calm }) });
}

it('a test begins when the one before has recovered, and its times count from there', () => {
  const { verdict, tests, virtualUs } = runTests(
    [{ at: '0s', disconnect: 'c2', for: '3s' }],
    [{ at: '1s', pause: 'c2', for: '1s' }],
  );
  const [outage, calm] = tests;
  expect(verdict).toBe('passed');
  expect(
    tests.map((each) => [each.name, each.hasRecovered, each.faults.has('disconnect'), each.faults.has('pause')]),
  ).toEqual([
    ['outage', true, true, false],
    ['calm', true, false, true],
  ]);
  expect(outage?.slowestDeliveryUs).toBeGreaterThan(2_900_000);
  expect(calm?.slowestDeliveryUs).toBeLessThan(1_000_000);
  expect(calm?.startUs).toBeGreaterThan(3_000_000);
  expect(virtualUs).toBeGreaterThan(calm!.startUs + 5_000_000);
});

it("the last test's recovery is that of the run, with one round of probes", () => {
  const { packets, broadcasts, tests } = runTests();
  expect(tests.map(({ hasRecovered }) => hasRecovered)).toEqual([true, true]);
  expect(packets.broadcasts - broadcasts).toBe(2);
});

it('no test begins after one that does not recover', () => {
  const faults = [{ at: '0s', crash: 'server', restart: 'never' }];
  expect(runTests(faults).tests).toMatchObject([{ name: 'outage', hasRecovered: false }]);
});

it('the history that a new member gets is no slow delivery', () => {
  const file = (name: string) => `./test/detection/seeded-bugs/chat/${name}.mjs`;
  const { deliveries, latencyUs } = simulate({
    programs: {
      store: { run: file('store'), files: { '/data/': '' } },
      front: { run: file('front'), after: ['store'], env: { STORE: 'store' } },
      client: { run: file('client'), role: 'client', count: 2, after: ['front'], env: { FRONTS: 'front' } },
    },
    topology: { rooms: { general: { members: ['c1'] } } },
    operations: [
      { at: '0s', client: 'c1', broadcast: 'general' },
      { at: '5s', client: 'c2', join: 'general' },
    ],
  });
  expect(deliveries).toBe(2);
  expect(latencyUs.max).toBeLessThan(1_000_000);
});
