import { expect, it } from 'vitest';
import { prepareScenario } from '../../../../../src/api/inputs.ts';
import { caseOf } from '../../../../../src/scenario/index.ts';
import { smallClusters } from '../../../../../src/search/failures/shrink/smaller-cluster.ts';

function settingsOfSmallest(settings: Record<string, number>) {
  const huge = { protocol: 'raft-chat', topology: { clients: 1_000 }, workload: { broadcasts: 400 }, settings };
  const system = prepareScenario(huge, {});
  const [smallest] = smallClusters(system, caseOf(system.scenario, '1'));
  return smallest?.settings;
}

it('scales a setting down with the cluster, unless the scenario states it', () => {
  expect(settingsOfSmallest({})).toHaveProperty('window');
  expect(settingsOfSmallest({ window: 64 })).not.toHaveProperty('window');
});
