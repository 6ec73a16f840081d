import { expect, it } from 'vitest';
import { inlineScenario } from '../../../support/inline-scenario.ts';
import { run } from '../../../support/run.ts';
import { statedOptions } from '../../../support/run-options.ts';

it.each([
  ['uniform-reliable', 5, 20, 100],
  ['uniform-reliable', 5, 2, 30],
  ['uniform-reliable', 9, 50, 300],
  ['eager-reliable', 5, 5, 100],
])('a finite burst drains: %s, %i peers, a capacity of %i, %i messages', (protocol, clients, capacity, broadcasts) => {
  const scenario = inlineScenario(`protocol: ${protocol}, workload: { broadcasts: ${broadcasts} },
    topology: { clients: ${clients}, rooms: 1, capacity: { client: ${capacity} } }`);
  const { verdict, findings, deliveries } = run(statedOptions(scenario));
  expect({ verdict, findings, deliveries }).toEqual({
    verdict: 'passed',
    findings: [],
    deliveries: clients * broadcasts,
  });
});
