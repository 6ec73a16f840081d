import { expect, it } from 'vitest';
import { exploreSabotaged, sabotages, testControls, testSabotages } from '../support/sabotage-suite.ts';

testControls();
testSabotages(sabotages.filter(({ isInSample }) => isInSample));

it('a test whose special messages are all rejected gets no tick, and alone it is no pass', async () => {
  const { code, tests, counters } = await exploreSabotaged(['rejects-special-texts'], {
    needs: ['line-breaks', 'crashes'],
  });
  const inconclusive = tests.filter(({ verdict }) => verdict === 'inconclusive');
  const rejectedAll = { rejected: expect.toSatisfy((count) => count > 0), questions: [{ kind: 'no-effect' }] };
  expect(inconclusive).toMatchObject([
    { name: 'large-messages', ...rejectedAll },
    { name: 'line-breaks', ...rejectedAll },
  ]);
  expect(counters.bounds.runsWithLineBreaks).toBe(0);
  expect(counters.bounds.messageBytes).toBeLessThanOrEqual(200);
  expect(code).toBe(3);
});
