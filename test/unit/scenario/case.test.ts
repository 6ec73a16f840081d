import { describe, expect, it } from 'vitest';
import { caseSchema } from '../../../src/scenario/case-data.ts';
import { type Case, caseOf, withCase } from '../../../src/scenario/index.ts';
import { withTests } from '../../support/cases.ts';
import { expectCaseIsParsedBack, throughJson } from '../../support/printed-case.ts';
import { portableFiles, shipped } from '../../support/shipped.ts';

const message = { at: '0s', client: 'c1', broadcast: 'general' };

describe('a case on a system', () => {
  it('is the scenario that states both', () => {
    const scenario = shipped('leader-crash');
    expect(withCase(scenario, caseOf(scenario))).toEqual(scenario);
  });

  it('takes only its own sizes and settings from the case', () => {
    const recorded = { ...caseOf(shipped('leader-crash')), topology: { clients: 2 }, settings: { sessions: 2 } };
    const edited = shipped('leader-crash', ['topology.replicas=7', 'topology.clients=9', 'settings.batchUs=5']);
    const { topology, settings } = withCase(edited, recorded);
    expect(topology).toMatchObject({ replicas: 7, clients: 2 });
    expect(topology.rooms[0]?.members).toEqual([1, 2]);
    expect(settings).toMatchObject({ batchUs: 5, sessions: 2 });
  });

  it('keeps its claims and its network if the scenario becomes milder', () => {
    const recorded = caseOf(shipped('leader-crash', ['network.loss=5%']));
    const milder = shipped('leader-crash', ['guarantees.order=none', 'topology.retention=10', 'heal.within=1h']);
    const { guarantees, network, heal } = recorded;
    expect(withCase(milder, recorded)).toMatchObject({ guarantees, network, heal });
  });
});

describe('a printed case', () => {
  it.each([...portableFiles.keys()])('is parsed back, for %s', (name) => expectCaseIsParsedBack(shipped(name)));

  it('keeps tests, drawn sizes and the order of rooms', () => {
    const operations = [{ ...message, trips: 1.5, count: 3, 'every-trips': 0.25, size: '1KiB' }];
    const faults = [
      { at: '1ms', trips: 2, pause: 'leader', for: '1s', through: 2 },
      { after: { synced: 'r1' }, crash: 'it', 'in-startup': true },
    ];
    const given: Case = {
      ...withTests(caseOf(shipped('leader-crash')), {
        first: [
          { lasts: '1s', operations, faults },
          { until: { reconnected: ['c1'] }, patience: '2s' },
        ],
      }),
      topology: {
        retention: Number.POSITIVE_INFINITY,
        rooms: [
          { name: 'z', members: ['c2'] },
          { name: 'a', members: undefined },
        ],
      },
    };
    expect(throughJson(given)).toEqual(given);
  });

  it.each([
    ['programs', { programs: { app: { run: 'evil.mjs' } } }],
    ['a protocol', { protocol: './evil.mjs' }],
    ['one id twice', { faults: [1, 2].map(() => ({ id: { verb: 'crash', target: 'r1' }, at: '1s', crash: 'r1' })) }],
    ['a choice without an adversary', { faults: [{ id: { verb: 'a', target: 'b' }, at: '1s', crash: 'chosen' }] }],
    ['an edit of no message', { operations: [{ at: '1s', client: 'c1', edit: 'm1' }] }],
  ])('cannot have %s', (_, data) => {
    expect(caseSchema.safeParse(data).success).toBe(false);
  });
});
