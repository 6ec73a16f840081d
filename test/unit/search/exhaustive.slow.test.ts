import { describe, expect, it } from 'vitest';
import { idOfKey } from '../../../src/contract/finding-key.ts';
import { replay } from '../../../src/failures/replay.ts';
import { Deadline } from '../../../src/harness/deadline.ts';
import { type PreparedScenario, prepare } from '../../../src/harness/prepare.ts';
import { executeDeviations, expandBranch, StateTracer } from '../../../src/search/exhaustive/branch.ts';
import { endOfRun, withOutageFaults } from '../../../src/search/exhaustive/deviations.ts';
import {
  defaultOrder,
  type SearchOptions,
  type SearchResult,
  searchExhaustively,
} from '../../../src/search/search-exhaustively.ts';

const tiny = 'topology: { replicas: 1, clients: 1, rooms: 1 }\nworkload: { broadcasts: 1 }';

function world(protocol: string, { mutant, rest = tiny }: { mutant?: string; rest?: string } = {}): PreparedScenario {
  const text = `name: world\nsummary: One message.\nprotocol: ${protocol}\n${rest}\n`;
  const prepared = prepare({ file: 'world.yaml', text, mutant });
  if ('errors' in prepared) throw new Error(prepared.errors[0]?.message);
  return prepared;
}

async function exhausted(prepared: PreparedScenario, options: Partial<SearchOptions> = {}): Promise<SearchResult> {
  return searchExhaustively(prepared, {
    deviations: 1,
    workers: 0,
    toolVersion: 't',
    heartbeatTimeoutMs: 60_000,
    deadline: new Deadline(),
    onOutput: () => undefined,
    onProgress: () => undefined,
    ...options,
  });
}

function keys({ found }: SearchResult): readonly string[] {
  return found.map(({ failure }) => idOfKey(failure.violation.key)).sort();
}

describe('an exhaustive search', () => {
  it('covers its whole bound if the protocol passes', async () => {
    const { runs, states, isComplete, found } = await exhausted(world('chat-server'));
    expect(runs[0]).toBe(1);
    expect(runs[1]).toBeGreaterThan(20);
    expect(states).toBeGreaterThan(100);
    expect([isComplete, found]).toEqual([true, []]);
  });

  it('finds the same if it stops runs at known states', async () => {
    const prepared = world('chat-server', { mutant: 'ack-before-sync' });
    const options = { deviations: 2, keepsGoing: true };
    const pruned = await exhausted(prepared, options);
    const whole = await exhausted(prepared, { ...options, prunes: false });
    expect(keys(whole).length).toBeGreaterThan(0);
    expect(keys(pruned)).toEqual(keys(whole));
    const total = ({ runs }: SearchResult) => runs.reduce((sum, count) => sum + count, 0);
    expect(total(pruned)).toBeLessThan(total(whole));
    expect([pruned.isComplete, whole.isComplete]).toEqual([true, true]);
  });

  it.each(['chat-server', 'rooms'])('knows what follows from a state: %s', (protocol) => {
    const { nodes, lastEffectUs: healAtUs } = defaultOrder(withOutageFaults(world(protocol), []));
    const withFaults = withOutageFaults(
      world(protocol),
      nodes.flatMap((node) => [{ verb: 'crash', node } as const, { verb: 'power-loss', node } as const]),
    );
    const options = { workloadStartUs: 0, healAtUs, knownStates: undefined, keepsGoing: true };
    const { branches } = expandBranch(withFaults, { deviations: [], until: endOfRun }, options);
    const following = new Map<number, string>();
    let met = 0;
    const step = Math.ceil(branches.length / 40);
    for (const { deviations } of branches.filter((_, nth) => nth % step === 0)) {
      const states: number[] = [];
      const afterEvent = () => states.push(watch.state) > 0;
      const watch = new StateTracer({ afterEvent }, deviations.at(-1)?.position ?? endOfRun);
      const { finding, virtualUs } = executeDeviations(withFaults, deviations, healAtUs, watch);
      // The same state is seen once for each event of a microsecond.
      const distinct = states.filter((state, nth) => state !== states[nth - 1]);
      const end = `${JSON.stringify(finding?.key)} at ${virtualUs}`;
      for (const [nth, state] of distinct.entries()) {
        const next = String(distinct[nth + 1] ?? end);
        expect(following.get(state) ?? next).toBe(next);
        if (following.has(state)) met++;
        following.set(state, next);
      }
    }
    expect(met).toBeGreaterThan(0);
  });

  it('ends with the first failure, which needs the fewest deviations and is reproducible', async () => {
    const { found, runs, isComplete } = await exhausted(world('chat-server', { mutant: 'ack-before-sync' }), {
      deviations: 2,
    });
    const [{ failure, prepared } = {}] = found;
    if (failure === undefined || prepared === undefined) throw new Error('the mutant forgets what it promised');
    expect([found.length, runs.length, isComplete]).toEqual([1, 2, false]);
    expect(failure.schedule.base).toBe('defaults');
    expect(
      failure.counterexample?.elements.map(({ description, resultWithout }) => [description, resultWithout]),
    ).toEqual([[expect.stringMatching(/^chat1 loses power .* and its unsynced data; it is back after/), 'passed']]);
    expect(replay(failure, prepared).isReproduced).toBe(true);
  });

  it('injects its own faults, and ignores those of the scenario', async () => {
    const withFaults = `${tiny}\nfaults: [{ at: 1ms, crash: chat1, at-least: 1 }]\nchaos: everything\nat-least: { drop: 1 }`;
    const [own, other] = [
      await exhausted(world('chat-server')),
      await exhausted(world('chat-server', { rest: withFaults })),
    ];
    expect(other).toEqual(own);
  });

  it('returns the results so far when stopped', async () => {
    const deadline = new Deadline();
    const onProgress = () => deadline.interrupt();
    const { runs, isInterrupted, isComplete } = await exhausted(world('chat-server'), {
      deviations: 2,
      deadline,
      onProgress,
    });
    expect([runs.length, isInterrupted, isComplete]).toEqual([2, true, false]);
  });
});
