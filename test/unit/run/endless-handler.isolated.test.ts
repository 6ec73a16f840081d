import { expect, it, vi } from 'vitest';
import type { Topology } from '../../../src/contract/index.ts';
import { causesOf } from '../../../src/report/timeline/causes.ts';
import { protocolSystem, type RunOptions, run } from '../../../src/run/index.ts';
import { scheduleOfSeed } from '../../../src/simulator/random/index.ts';
import { inlineScenario } from '../../support/inline-scenario.ts';

function explained(options: RunOptions) {
  const result = run(options);
  return { ...result, ...causesOf(options, result) };
}

/** The latest time limit. */
const limit = vi.hoisted(() => ({ ms: 0 }));

vi.mock('../../../src/simulator/sandbox/time-limit.ts', async (original) => {
  const actual = await original<typeof import('../../../src/simulator/sandbox/time-limit.ts')>();
  const runWithTimeLimit: typeof actual.runWithTimeLimit = (batch, ms) => {
    limit.ms = ms;
    // Nobody waits for the real one.
    return actual.runWithTimeLimit(batch, Math.min(ms, 150));
  };
  return { ...actual, runWithTimeLimit };
});

function forever(): never {
  for (;;);
}

it('explains an endless handler with a shorter limit for handlers, and the same limit for setup', () => {
  const { scenario, protocol } = inlineScenario('protocol: chat-server, topology: { clients: 2 }');
  const slow = {
    ...protocol,
    // This takes five seconds.
    layout: (topology: Topology) =>
      limit.ms < 5_000 ? forever() : protocol.layout(topology).map((node) => ({ ...node, boot: forever })),
  };
  const { violations, timeline } = explained({ scenario, system: protocolSystem(slow), schedule: scheduleOfSeed('1') });
  expect(violations).toMatchObject([{ property: 'contract', check: 'limit-exceeded', event: 1 }]);
  expect(timeline.at(-1)).toMatchObject({ event: 1, text: violations[0]!.description });
});

it('explains it with the full limit if the shorter one ends an earlier handler', () => {
  const { scenario, protocol } = inlineScenario('protocol: chat-server, topology: { clients: 2 }');
  const layout = (topology: Topology) =>
    protocol.layout(topology).map(
      (node, index) =>
        ({
          ...node,
          boot: (host: never) => (index === 0 && limit.ms >= 5_000 ? node.boot(host) : forever()),
        }) as typeof node,
    );
  const { violations, timeline } = explained({
    scenario,
    system: protocolSystem({ ...protocol, layout }),
    schedule: scheduleOfSeed('1'),
  });
  expect(violations).toMatchObject([{ check: 'limit-exceeded', event: 2 }]);
  expect(JSON.stringify(timeline)).not.toContain('the check fails');
});
