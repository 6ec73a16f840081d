import { expect, it } from 'vitest';
import type { ModelPlan } from '../../../src/scenario/model.ts';
import { PossibleDeviations } from '../../../src/search/exhaustive/deviations.ts';
import { testSimulator } from '../../support/test-simulator.ts';

const model: ModelPlan = { failures: 'crash-recovery', faulty: 'all', links: 'fair-loss', lost: 0, damaged: 0 };

/** The restart times of the crashes that the search tries for a node that has an event without output every 1 ms. */
function restartTimesUs(workloadStartUs: number): readonly number[] {
  const { simulator } = testSimulator([() => ({ receive: () => undefined })]);
  const possible = new PossibleDeviations(simulator, { model, earlier: [], workloadStartUs, healAtUs: 100_000 });
  for (let ms = 0; ms <= 11; ms++) simulator.schedule(workloadStartUs + ms * 1_000, () => possible.afterEvent(1));
  simulator.run();
  return possible.all.map(({ outage }) => outage!.atUs + outage!.durationUs!);
}

it.each([0, 2_000, 4_000])('a workload that starts at %i us gets one crash for each restart time', (startUs) => {
  expect(restartTimesUs(startUs)).toEqual([5_000, 10_000, 15_000]);
});
