import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';

const scenario = {
  protocol: 'chat-server',
  topology: { clients: 2, rooms: ['general'] },
  tests: ['outage', 'calm'],
  operations: [
    { in: 'outage', at: '100ms', client: 'c1', broadcast: 'general' },
    { in: 'calm', at: '5s', client: 'c1', broadcast: 'general' },
  ],
} as const;

it('a test begins when the one before has recovered, and its times count from there', () => {
  const faults = [
    { in: 'outage', at: '0s', disconnect: 'c2', for: '3s' },
    { in: 'calm', at: '1s', pause: 'c2', for: '1s' },
  ] as const;
  const { verdict, tests, virtualUs } = simulate({ ...scenario, faults });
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
  const { packets, broadcasts, tests } = simulate(scenario);
  expect(tests.map(({ hasRecovered }) => hasRecovered)).toEqual([true, true]);
  expect(packets.broadcasts - broadcasts).toBe(2);
});

it('no test begins after one that does not recover', () => {
  const faults = [{ in: 'outage', at: '0s', crash: 'server', restart: 'never' }] as const;
  expect(simulate({ ...scenario, faults }).tests).toMatchObject([{ name: 'outage', hasRecovered: false }]);
});

it.each([
  [{ tests: ['outage', 'calm', 'calm'] }, '"calm" is listed twice'],
  [{ tests: ['outage', 'clam'] }, 'there is no test "calm"; did you mean "clam"?'],
  [{ faults: [{ in: 'storm', at: '0s', crash: 'c1' }] }, 'there is no test "storm"'],
  [{ chaos: 'everything' }, '`chaos` chooses its own tests'],
] as const)('%j is an error', (keys, message) => {
  expect(() => simulate({ ...scenario, ...keys })).toThrow(message);
});

it('the history that a new member gets is no slow delivery', () => {
  const run = (name: string) => `./test/seeded-bugs/chat/${name}.mjs`;
  const { deliveries, latencyUs } = simulate({
    programs: {
      store: { run: run('store'), files: { '/data/': '' } },
      front: { run: run('front'), after: ['store'], env: { STORE: 'store' } },
      client: { run: run('client'), role: 'client', count: 2, after: ['front'], env: { FRONTS: 'front' } },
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
