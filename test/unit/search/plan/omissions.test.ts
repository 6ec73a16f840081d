import { expect, it } from 'vitest';
import { prepareScenario } from '../../../../src/api/inputs.ts';
import { chaosOf } from '../../../../src/search/load/generated.ts';
import type { Profile } from '../../../../src/search/plan/index.ts';
import { cluster, clusterProfile } from '../../../support/cluster.ts';

const events = { message: 10, restart: 500, idleSecond: 1 };
const cheap: Profile = { ...clusterProfile, events, silentSecondCostUs: 10, maxBytes: 66_000, keepsRoomsApart: true };

function omissionsOf(measured: Partial<Profile>, keys: object = {}): readonly string[] {
  const prepared = prepareScenario({ ...cluster, chaos: ['disconnects'], ...keys }, {});
  return chaosOf(prepared).plan({ ...cheap, ...measured }, []).omissions;
}

it('a cheap system has no omissions, and a stated size or room is none', () => {
  expect(omissionsOf({})).toEqual([]);
  const stated = { workload: { size: '1kB' }, topology: { rooms: ['general'] } };
  expect(omissionsOf({ maxBytes: 1_000, keepsRoomsApart: false }, stated)).toEqual([]);
});

it.each<[string, Partial<Profile>, object?]>([
  ['long faults last', { events: { ...events, idleSecond: 1_000 } }],
  ['the silence of the smoke tests lasts 1h, not 1d; a later test waits 12h', { silentSecondCostUs: 500 }],
  ['the load without faults has 79 messages, not 300', { events: { ...events, message: 64 } }],
  ['sizes grow in steps of 100%, not 15%', { events: { ...events, message: 512 } }],
  ['use 4200 bytes instead of 66000', { maxBytes: 4_200 }],
  ['no second room', { keepsRoomsApart: false }],
  ["no faults at a message's sends and disk calls", { messageSteps: [] }],
  ['1 of 40 in the boot', { stepTotals: { ...cheap.stepTotals, boot: 40 } }],
  ['`limits` are too low to run', {}, { limits: { virtual: '5m' } }],
])('the plan says "%s"', (text, measured, keys = {}) => {
  expect(omissionsOf(measured, keys).join('\n')).toContain(text);
});
