import { describe, expect, it } from 'vitest';
import { type Execute, firstDivergence } from '../../../src/explain/divergence.ts';
import { protocolSystem, runCase } from '../../../src/run/index.ts';
import type { RunOptions } from '../../../src/run/options.ts';
import { inlineScenario } from '../../support/inline-scenario.ts';
import { optionsOf } from '../../support/run-options.ts';

// A run of more than 4096 events has a checkpoint for each second event, or fewer.
const { scenario, code, protocol } = inlineScenario(
  'protocol: newsfeed, topology: { gateways: 1, clients: 12 }, network: { latency: lan }, workload: { broadcasts: 400 }',
);
const options: RunOptions = optionsOf(code, scenario);

/** When each event happens. */
const times = new Map<number, number>();
runCase({ ...options, tracer: { record: ({ event, atUs }) => times.set(event, atUs) } }, 'unjudged').details;
const timeOf = (event: number) => times.get(event) ?? 0;

const executed =
  (changed: Partial<RunOptions> = {}): Execute =>
  (wanted) =>
    runCase({ ...options, ...changed, ...wanted }, 'unjudged').details;

/** The same run until its clock shows that time; then its first node does one thing more. */
const laterTimer = (atUs: number): Partial<RunOptions> => ({
  system: {
    scenario,
    code: protocolSystem({
      ...protocol,
      layout: (topology) =>
        protocol.layout(topology).map((node, place) => ({
          ...node,
          boot(host) {
            if (place === 0) host.setTimer('later', atUs, () => undefined);
            return node.boot(host);
          },
        })),
    }),
  },
});

describe('two runs', () => {
  it('have no difference if they are equal', () => {
    expect(firstDivergence(executed(), executed())).toBeUndefined();
  });

  it('differ first at one event, however late, and that event is described', () => {
    const events = times.size;
    expect(events).toBeGreaterThan(5001);
    const atUs = timeOf(events - 15) + 1;
    const closeUp = firstDivergence(executed(), executed(laterTimer(atUs)));
    const event = closeUp?.event ?? 0;
    expect(event).toBeGreaterThan(events - 20);
    expect(closeUp?.second).toEqual([{ atUs, text: 'gw1: timer later fires' }]);
  });

  it('differ where one of them ends', () => {
    const shorter = { case: { ...options.case, limits: { ...scenario.limits, events: 5001 } } };
    const closeUp = firstDivergence(executed(shorter), executed());
    expect(closeUp?.event).toBe(5002);
    expect(closeUp?.first).toEqual([]);
    expect(closeUp?.second).not.toEqual([]);
  });

  it('may differ after their last common checkpoint', () => {
    // With an odd number of events and a checkpoint every second event, the last event is after all
    // checkpoints.
    const ending = (changed: Partial<RunOptions>) => {
      const limits = { ...scenario.limits, events: 5001 };
      return executed({ ...changed, case: { ...options.case, limits } });
    };
    expect(firstDivergence(ending({}), ending(laterTimer(timeOf(5001) - 1)))?.event).toBe(5001);
  });

  it('have no difference if it does not show again', () => {
    let times = 0;
    const once: Execute = (wanted) =>
      runCase(
        { ...(times++ === 0 ? { ...options, case: { ...options.case, seed: '2' } } : options), ...wanted },
        'unjudged',
      ).details;
    expect(firstDivergence(executed(), once)).toBeUndefined();
  });

  it('do not report another difference than the first one', () => {
    let times = 0;
    const moving: Execute = (wanted) => {
      const changed = times++ === 0 ? { case: { ...options.case, seed: '2' } } : laterTimer(timeOf(4500));
      return runCase({ ...options, ...changed, ...wanted }, 'unjudged').details;
    };
    expect(firstDivergence(executed(), moving)).toBeUndefined();
  });
});
