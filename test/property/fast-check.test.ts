import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { faultPlans, scenarios } from '../../src/api/fast-check.ts';
import { InputError, loadScenario, type ScenarioData, simulate } from '../../src/api/index.ts';
import { InvalidTopologyError, type Protocol } from '../../src/contract/index.ts';
import { registry } from '../../src/scenario/loader/registry.ts';
import soundRelay from '../fixtures/protocols/sound-relay.ts';
import { runs } from './runs.ts';

const fixed = { seed: 20_26 };

/** Fifty of them, the same ones every time. */
function fifty<Value>(arbitrary: fc.Arbitrary<Value>): readonly Value[] {
  return fc.sample(arbitrary, { ...fixed, numRuns: 50 });
}

/** How many of the fifty are simulated. */
const simulated = runs(50, 16);

function faultsOf({ faults }: ScenarioData): readonly ScenarioData[] {
  return faults as readonly ScenarioData[];
}

describe('scenarios()', () => {
  it.each(['chat-server', 'rooms'])('draws scenarios in which %s holds', (protocol) => {
    const verbs = new Set<string>();
    let vacuous = 0;
    for (const [nth, scenario] of fifty(scenarios({ protocol })).entries()) {
      for (const rule of faultsOf(scenario)) for (const key of Object.keys(rule)) verbs.add(key);
      if (nth >= simulated) continue;
      const { verdict, reason } = simulate(scenario);
      if (verdict === 'vacuous') vacuous++;
      // All clients may fail before anything reaches them; nothing else proves nothing.
      expect([verdict, reason], JSON.stringify(scenario)).toEqual(
        verdict === 'vacuous' ? ['vacuous', 'nothing was delivered'] : ['held', null],
      );
    }
    for (const verb of ['crash', 'power-loss', 'partition', 'storm', 'clock-step']) expect(verbs).toContain(verb);
    expect(vacuous).toBeLessThan(3);
  });

  it.each([...registry.keys()])('draws valid scenarios for %s, also beyond its fault budget', (protocol) => {
    for (const scenario of fifty(scenarios({ protocol, within: 'anything', maxBroadcasts: 5, maxFaults: 6 })).slice(
      0,
      simulated,
    )) {
      expect(simulate(scenario).protocol).toBe(protocol);
      expect(faultsOf(scenario).length).toBeLessThanOrEqual(6);
    }
  });

  it('goes beyond the fault budget only on request', () => {
    const beyond = (within: 'budget' | 'anything') =>
      fifty(scenarios({ protocol: 'chat-server', within }))
        .slice(0, simulated)
        .filter((each) => simulate(each).beyondBudget.length > 0);
    expect(beyond('budget')).toEqual([]);
    expect(beyond('anything').length).toBeGreaterThan(simulated / 10);
  });

  it('finds a mutant, and shrinks to a small scenario with the one fault that it needs', () => {
    const property = fc.property(scenarios({ protocol: 'chat-server' }), (scenario) => {
      return simulate(scenario, { mutant: 'ack-before-sync' }).verdict !== 'violated';
    });
    const { failed, counterexample } = fc.check(property, { ...fixed, numRuns: 200 });
    expect(failed).toBe(true);
    const [smallest = {}] = counterexample ?? [];
    expect(smallest).toMatchObject({ topology: { clients: 2, rooms: 1 }, network: {}, disk: {} });
    const [fault = {}, ...others] = faultsOf(smallest);
    expect([Object.keys(fault).sort(), others]).toEqual([['at-least', 'every', 'power-loss'], []]);
  });

  it('takes a protocol as a value, and draws only topologies that it accepts', () => {
    for (const scenario of fifty(scenarios({ protocol: soundRelay, maxClients: 3 })).slice(0, simulated)) {
      expect(scenario.topology).toMatchObject({ shards: 1 });
      expect(simulate(scenario, { protocol: soundRelay }).protocol).toBe('sound-relay');
    }
    const homeless: Protocol = {
      ...soundRelay,
      layout() {
        throw new InvalidTopologyError('never');
      },
    };
    expect(() => scenarios({ protocol: homeless })).toThrow('sound-relay accepts none of 2 small topologies');
    expect(() => scenarios({ protocol: 'roomz' })).toThrow(InputError);
    const untyped: object = { within: 'anythin' };
    expect(() => scenarios({ protocol: 'chat-server', ...untyped })).toThrow(
      'within: expected budget or anything, found "anythin"; did you mean "anything"?',
    );
  });
});

describe('faultPlans()', () => {
  it('fits a scenario of any size', () => {
    const base = {
      summary: 'x',
      protocol: 'rooms',
      topology: { replicas: 3, clients: 9 },
      workload: { broadcasts: 3 },
    };
    for (const faults of fifty(faultPlans({ protocol: 'rooms', maxFaults: 2 })).slice(0, simulated)) {
      expect(faults.length).toBeLessThanOrEqual(2);
      expect(loadScenario({ ...base, faults }).scenario.faults).toHaveLength(faults.length);
      simulate({ ...base, faults });
    }
  });
});
