import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { shippedFile } from '../../support/shipped.ts';

it('1,000 peers of epidemic-broadcast-trees get all messages, although one of them crashes', () => {
  const { verdict, findings, deliveries } = simulate(shippedFile('gossip-1k'));
  expect({ verdict, findings }).toEqual({ verdict: 'passed', findings: [] });
  expect(deliveries).toBeGreaterThanOrEqual(999 * 20);
});
