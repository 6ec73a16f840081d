import { expect, it } from 'vitest';
import { makeMessage } from '../../../../../src/contract/index.ts';
import { type Case, caseOf, type RecordedFault } from '../../../../../src/scenario/index.ts';
import { failureOf } from '../../../../../src/search/failures/failure.ts';
import { chosenLengthUs, recordedFaultsOf } from '../../../../../src/search/failures/shrink/edit.ts';
import { shrink } from '../../../../../src/search/failures/shrink/index.ts';
import { prepare } from '../../../../../src/search/load/prepare.ts';
import { relay } from '../../../../support/fixtures/protocols/relay.ts';

const protocol = relay('impatient', (host, { message }) => {
  if (message.id === 'c2-1' && host.monotonicUs() > 6_000_000) throw new Error('the first message is late');
});

/** Twelve overlapping clogs hold one message for six seconds, so none of them can simply be removed. */
function attack(stated: Case): Case {
  const choices = [
    { what: 'target', part: 'c1', value: 1 },
    { what: 'target', part: 'c2', value: 1 },
    { what: 'other', part: 's1', value: 1 },
    { what: 'lasts', value: 600_000 },
  ];
  const faults = Array.from(
    { length: 12 },
    (_, index): RecordedFault => ({
      ...stated.faults[1]!,
      timing: { kind: 'recorded', origin: 'adversary', nth: index + 1, when: { atUs: index * 500_000 }, choices },
    }),
  );
  const operation = { kind: 'broadcast', room: 'general', message: makeMessage('c2-1', '') } as const;
  const operations = [{ isRecorded: true, atUs: 1_000, node: 'c2', operation }] as const;
  return {
    ...stated,
    workload: { ...stated.workload, broadcasts: 0 },
    faults,
    operations,
    lastMessageNumber: 1,
    healAtUs: 7_000_000,
  };
}

function shrunk(longestClog: string) {
  const text = `{ protocol: impatient, topology: { clients: 2, rooms: 1 }, adversary: { timeout: 200ms }, faults: [
    { when: adversary, crash: chosen, at-least: 0 },
    { when: adversary, clog: { between: [chosen, chosen] }, for: ${longestClog} } ] }`;
  const chosen = { protocolSpecifier: protocol.name, protocol, contractViolations: [], fingerprint: '' };
  const prepared = prepare({ file: 'x.yaml', text }, chosen);
  if ('errors' in prepared) throw new Error(prepared.errors[0]?.message);
  return shrink(prepared, failureOf(prepared, attack(caseOf(prepared.scenario, '1')))!)!;
}

it('merges the faults of the adversary, and keeps only the nodes that they need', () => {
  const { case: small, counterexample } = shrunk('10s');
  expect(small.faults.length).toBeLessThanOrEqual(4);
  expect(counterexample?.isMinimal).toBe(true);
  expect(counterexample?.elements[0]?.description).toMatch(/^links are clogged: c2 to s1 and back \(0s to .*s\)$/);
});

it('makes no fault longer than its rule allows', () => {
  const lengthsUs = recordedFaultsOf(shrunk('1.1s').case).map((fault) => chosenLengthUs(fault) ?? 0);
  expect(Math.max(...lengthsUs)).toBe(1_100_000);
});
