/** Liveness is judged apart: no other finding and no oversized message hides that a system has stopped working. */

import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { mergeViolations } from '../../../src/checker/index.ts';
import { execute } from '../../../src/run/execution.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import { causesOf } from '../../support/results.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const feed = (name: string) => resolve(`test/support/fixtures/programs/feed/${name}.mjs`);

/** c1 sends c1-1 to c1-4, and then the probe c1-5, unless `keys` say otherwise. */
function factsOf(server: object, keys: object = {}) {
  const scenario = {
    programs: { server, client: { run: feed('client'), role: 'client', count: 2, after: ['server'] } },
    topology: { rooms: ['general'] },
    guarantees: { to: 'connected' },
    workload: { broadcasts: 4, every: '1s', senders: ['c1'] },
    heal: { within: '30s' },
    ...keys,
  };
  const file = resolve(temporaryFolder({ 'feed.yaml': JSON.stringify(scenario) }), 'feed.yaml');
  const system = prepareScenario(file, {});
  const { checker, phases } = execute({ system, case: caseOf(system.scenario, '1') });
  const { violations, counts } = checker.findings(phases.isFinished);
  return {
    ...counts,
    kinds: causesOf(mergeViolations(violations))
      .map(({ kind }) => kind)
      .sort(),
    stuck: phases.stuck?.details.cause,
  };
}

const making = (mistakes: object, env: object = {}) => ({
  run: feed('server'),
  env: { MISTAKES: JSON.stringify(mistakes), ...env },
});

describe('after a duplicate', () => {
  const withDuplicate = (mistakes: object) => factsOf(making({ '^c1-1 ': 'repeats', ...mistakes }));

  it('a dead server is stuck, and the ledger has its probes', () => {
    const { kinds, stuck, ledger } = withDuplicate({ '^c1-5 ': 'dies' });
    expect([kinds, stuck]).toEqual([['duplicated'], 'probe-unaccepted']);
    expect(ledger.undecided).toBeGreaterThan(0);
  });

  it('a lost probe is a finding, and is missing in the ledger', () => {
    expect(withDuplicate({ '^c1-5 ': 'drops' })).toMatchObject({
      kinds: ['duplicated', 'lost'],
      stuck: undefined,
      ledger: { findings: 2 },
    });
  });

  it('a message that only a probe releases is stalled', () => {
    expect(withDuplicate({ '^c1-4 ': 'holds' })).toMatchObject({ kinds: ['duplicated', 'late'], stuck: 'stalled' });
  });
});

it('a duplicate in the quiet time shows after a loss', () => {
  const { kinds } = factsOf(making({ '^c1-1 ': 'drops', '^c1-4 ': 'repeats-late' }));
  expect(kinds).toEqual(['duplicated', 'lost']);
});

it('a loss that the run has waited for is not also stuck', () => {
  const facts = factsOf(making({ '^c1-4 ': 'drops' }), { guarantees: { to: 'connected', order: 'none' } });
  expect(facts).toMatchObject({ kinds: ['lost'], stuck: undefined });
});

it('a server that works again just within heal.within gets another probe', () => {
  const keys = { faults: [{ at: '5s', crash: 'server', restart: '100ms' }] };
  expect(factsOf(making({ '.': 'fails' }, { OUTAGE_S: '29' }), keys).stuck).toBeUndefined();
  expect(factsOf(making({ '.': 'fails' }, { OUTAGE_S: '33' }), keys).stuck).toBe('probe-unaccepted');
});

it('the ledger has the probes that an unsubscribed client misses', () => {
  const server = making({ '': 'rejects-listeners' }, { OUTAGE_S: '999' });
  const { stuck, ledger } = factsOf(server, { faults: [{ at: '5s', crash: 'server', restart: '100ms' }] });
  expect(stuck).toBe('not-resubscribed');
  expect(ledger.undecidedLosses).toContainEqual(expect.objectContaining({ message: 'c1-5' }));
});

describe('a message above the guaranteed size', () => {
  const operations = [40, 3_000, 40].map((size, nth) => ({
    at: `${nth}s`,
    client: 'c1',
    broadcast: 'general',
    size: `${size}B`,
  }));
  const meeting = (mistake: string) =>
    factsOf(making({ '.{1000}': mistake }), { operations, workload: { 'guaranteed-size': '200B' } });

  it('may be refused', () => {
    const { kinds, stuck, exempted } = meeting('fails');
    expect([kinds, stuck]).toEqual([[], undefined]);
    expect(exempted).toContainEqual({ kind: 'lost', reason: 'refused', count: 1 });
  });

  it.each(['ignores', 'ignores-and-kicks'])('must get an answer on its own connection: %s', (mistake) => {
    expect(meeting(mistake).kinds).toEqual(['send-failed']);
  });

  it('is no exemption if the server stops', () => {
    expect(meeting('dies').stuck).toBe('probe-unaccepted');
  });

  it.each(['drops', 'kicks'])('must arrive once it is acknowledged, also if the server %s', (mistake) => {
    expect(meeting(mistake).kinds).toEqual(['lost']);
  });
});

it('the longest outage shows a server that drops messages for long after a short restart', () => {
  const outageOf = (OUTAGE_S: string) => {
    const keys = { faults: [{ at: '1500ms', crash: 'server', restart: '1s' }], heal: { within: '3m' } };
    return factsOf(making({ '': 'drops' }, { OUTAGE_S }), keys).longestOutage;
  };
  expect(outageOf('0')).toBeNull();
  expect(outageOf('120')).toMatchObject({
    receiver: expect.stringMatching(/^c[12]$/),
    durationUs: expect.toSatisfy((us: number) => us > 90e6 && us <= 120e6),
  });
});
