/** The reference for percentiles as deadlines. It sorts all latencies, whereas the checker counts the slow ones. */
import { expect, it } from 'vitest';
import { type History, histories, verdictOf } from './histories.ts';

/** The first delivery of each message of the workload to each client, the fastest first. */
function deliveriesOf({ lines }: History) {
  const deliveries = lines.filter(({ event }) => event === 'delivered');
  return lines
    .filter(({ event, probe }) => event === 'broadcast' && !probe)
    .flatMap(({ message, atUs: sentUs }) => {
      const own = deliveries.filter((each) => each.message === message);
      const firsts = own.filter((each) => each === own.find(({ node }) => node === each.node));
      return firsts.map(({ node, atUs }) => ({ message, node, us: atUs - sentUs }));
    })
    .sort((one, other) => one.us - other.us);
}

function expectedOf(history: History) {
  const sortedUs = deliveriesOf(history).map(({ us }) => us);
  if (sortedUs.length === 0) return [];
  return history.percentiles.map(({ percent, limitUs }) => {
    const valueUs = sortedUs.find((_, index) => (index + 1) * 1_000 >= Math.round(percent * 10) * sortedUs.length)!;
    const within = sortedUs.filter((us) => us <= limitUs).length;
    return { percent, limitUs, within, after: sortedUs.length - within, missedUs: valueUs > limitUs ? valueUs : null };
  });
}

it('agrees with the reference on each percentile, and follows the slowest delivery', () => {
  const verdicts = new Set<string>();
  for (const history of histories()) {
    const { counts, findings } = verdictOf(history);
    const expected = expectedOf(history);
    expect(counts.percentiles).toEqual(expected);
    const isMissed = expected.some(({ missedUs }) => missedUs !== null);
    const late = findings.filter(({ kind }) => kind === 'late');
    expect(late.map(({ check, causedBy }) => causedBy ?? check)).toEqual(isMissed ? ['percentile'] : []);
    const deliveries = deliveriesOf(history);
    for (const { messageId, nodeNames } of late)
      expect(deliveries).toContainEqual({ message: messageId, node: nodeNames[0], us: deliveries.at(-1)!.us });
    verdicts.add(isMissed ? 'missed' : `met${expected.some(({ after }) => after > 0) ? ' with slow ones' : ''}`);
  }
  expect([...verdicts].sort()).toEqual(['met', 'met with slow ones', 'missed']);
});
