/** The mutant loses its log in each failover, and in nothing else. */
import { expect, it } from 'vitest';
import { explore } from '../../../src/api/index.ts';

const scenario = { protocol: 'rooms', chaos: ['power-loss', 'disconnects'] } as const;

async function verdictsOf(...tests: string[]) {
  const { scenarios } = await explore(scenario, { mutant: 'failover-forgets', tests });
  return tests.map((name) => scenarios[0]?.tests.find((each) => each.name === name)?.verdict);
}

it('a fault of a replicated program hits its leader, and the overwritten entry is a finding of that test', async () => {
  const verdicts = await verdictsOf('reconnects-again-and-again/client', 'loses-power/leader');
  expect(verdicts).toEqual(['passed', 'failed']);
});
