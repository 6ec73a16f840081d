/**
 * If one fault is removed, all other decisions keep their values. In drawn scenarios, nine in ten of the
 * other faults also hit the same target.
 */
import { expect, it } from 'vitest';
import { medianOf, remainsOf } from '../../support/decision-stability.ts';

it('other faults keep their decisions, and most of them their targets, if one fault is removed', () => {
  const all = remainsOf(10);
  for (const { taken, moved } of all) expect([taken, moved]).toEqual([taken, []]);
  const median = medianOf(all.map(({ share }) => share));
  const packets = medianOf(all.map(({ packetShare }) => packetShare));
  console.info(
    `identity: ${percent(median)} of the other faults, ${percent(packets)} of those of packets, at the median`,
  );
  expect(median).toBeGreaterThanOrEqual(0.9);
  expect(packets).toBeGreaterThanOrEqual(0.9);
});

function percent(share: number): string {
  return `${(share * 100).toFixed(1)}%`;
}
