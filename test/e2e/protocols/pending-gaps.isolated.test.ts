/** Each poll of a run finds the gaps that a search through the whole history finds. */
import { expect, it, vi } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { caseOfSeed } from '../../../src/search/load/generated.ts';
import { run } from '../../support/run.ts';

const seen = vi.hoisted(() => ({ skipped: 0, pending: 0, differences: [] as string[] }));

vi.mock('../../../src/checker/messages/expected/gaps.ts', async (original) => {
  const gaps = await original<typeof import('../../../src/checker/messages/expected/gaps.ts')>();
  type Finder = InstanceType<typeof gaps.GapFinder>;
  const textOf = (missing: ReturnType<Finder['of']>) =>
    missing.gaps.map(([message, later]) => `${message.index}<${later?.index}`).join(' ');
  class GapFinder extends gaps.GapFinder {
    readonly #thorough: Finder | undefined;

    constructor(...[room, options, undelivered]: ConstructorParameters<typeof gaps.GapFinder>) {
      super(room, options, undelivered);
      this.#thorough = undelivered && new gaps.GapFinder(room, options);
    }

    override of(...question: Parameters<Finder['of']>) {
      const found = super.of(...question);
      if (this.#thorough === undefined) return found;
      const [text, expected] = [textOf(found), textOf(this.#thorough.of(...question))];
      if (text !== expected) seen.differences.push(`${text}, expected ${expected}`);
      for (const [, later] of found.gaps) seen[later === undefined ? 'pending' : 'skipped']++;
      return found;
    }
  }
  return { ...gaps, GapFinder };
});

// The harsh model makes correct protocols lose messages.
const model = { links: 'fair-loss', failures: 'crash-recovery', detector: 'none', faulty: 'all' } as const;

it('finds the same gaps, and the same deliveries that have skipped them', () => {
  for (const protocol of ['best-effort', 'causal', 'fixed-sequencer', 'viewstamped-replication', 'channel-servers']) {
    const system = prepareScenario({ protocol, chaos: 'everything', model }, {});
    for (let seed = 1; seed <= 20; seed++) run({ system, case: caseOfSeed(system, String(seed)) });
  }
  expect(seen.differences.slice(0, 3)).toEqual([]);
  expect(seen.pending).toBeGreaterThan(0);
  expect(seen.skipped).toBeGreaterThan(0);
});
