/** The mutant loses its log in each failover, and in nothing else. */
import { expect, it } from 'vitest';
import { explore } from '../../../src/api/index.ts';

const scenario = { protocol: 'rooms', chaos: ['power-loss', 'disconnects'] } as const;

async function verdictsOf(...situations: string[]) {
  const { plans } = await explore(scenario, { mutant: 'failover-forgets', situations });
  return situations.map((name) => plans[0]?.situations.find((each) => each.name === name)?.verdict);
}

it('a fault of a replicated program hits its leader, and the overwritten entry is a finding of that situation', async () => {
  const verdicts = await verdictsOf('reconnects-again-and-again/client', 'loses-power/replica');
  expect(verdicts).toEqual(['held', 'violated']);
});
