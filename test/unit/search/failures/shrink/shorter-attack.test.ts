import { expect, it } from 'vitest';
import { makeMessage } from '../../../../../src/contract/index.ts';
import { failureOf } from '../../../../../src/search/failures/failure.ts';
import { faultLengthsOf } from '../../../../../src/search/failures/shrink/attack-edits.ts';
import { shrink } from '../../../../../src/search/failures/shrink/index.ts';
import { prepare } from '../../../../../src/search/load/prepare.ts';
import { type Override, type Schedule, scheduleOfSeed } from '../../../../../src/simulator/random/index.ts';
import { relay } from '../../../../fixtures/protocols/relay.ts';

const protocol = relay('impatient', (host, { message }) => {
  if (message.id === 'c2-1' && host.monotonicUs() > 6_000_000) throw new Error('the first message is late');
});

/** Twelve overlapping clogs hold one message for six seconds, so none of them can simply be removed. */
function attack(): Schedule {
  const faults = Array.from({ length: 12 }, (_, index) => ({
    fault: { verb: 'clog', target: 'chosen-and-chosen', nth: index + 1 },
    when: { atUs: index * 500_000 },
  }));
  const overrides = faults.flatMap(({ fault }): Override[] => [
    { decision: { about: 'fault', fault, what: 'target', part: 'c1' }, value: 1 },
    { decision: { about: 'fault', fault, what: 'target', part: 'c2' }, value: 1 },
    { decision: { about: 'fault', fault, what: 'other', part: 's1' }, value: 1 },
    { decision: { about: 'fault', fault, what: 'lasts' }, value: 600_000 },
  ]);
  const operation = { kind: 'broadcast', room: 'general', message: makeMessage('c2-1', '') } as const;
  const operations = [{ atUs: 1_000, node: 'c2', operation }];
  return { ...scheduleOfSeed('1'), faults, overrides, operations, healAtUs: 7_000_000 };
}

function shrunk(longestClog: string) {
  const text = `{ protocol: impatient, topology: { clients: 2, rooms: 1 }, adversary: { timeout: 200ms }, faults: [
    { when: adversary, crash: chosen, at-least: 0 },
    { when: adversary, clog: { between: [chosen, chosen] }, for: ${longestClog} } ] }`;
  const chosen = { protocolSpecifier: protocol.name, protocol, contractViolations: [], fingerprint: '' };
  const prepared = prepare({ file: 'x.yaml', text }, chosen);
  if ('errors' in prepared) throw new Error(prepared.errors[0]?.message);
  return shrink(prepared, failureOf(prepared, attack(), 'tutti 0')!)!;
}

it('merges the faults of the adversary, and keeps only the nodes and rules that they need', () => {
  const { schedule, scenario, counterexample } = shrunk('10s');
  expect(schedule.faults?.length).toBeLessThanOrEqual(4);
  expect(counterexample?.isMinimal).toBe(true);
  expect(counterexample?.elements[0]?.description).toMatch(/^links are clogged: c2 to s1 and back \(0s to .*s\)$/);
  expect(scenario.faults).toHaveLength(1);
  expect(scenario).not.toHaveProperty('adversary');
});

it('makes no fault longer than its rule allows', () => {
  expect(Math.max(...faultLengthsOf(shrunk('1.1s').schedule).values())).toBe(1_100_000);
});
