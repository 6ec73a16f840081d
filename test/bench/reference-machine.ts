/**
 * Some goals are absolute: so many times faster than real time, so many deliveries a second. What is
 * reached depends on the machine, and on who else uses it. So a bare loop takes turns with what is
 * measured, and the figure is what a machine would reach on which that loop is as fast as on the one
 * that the goals were set on.
 */
import { latencyDistribution } from '../../src/simulator/index.ts';
import { bareLoop } from './bare-loop.ts';

/** An event of the bare loop with 1,000 pending where the goals were set: 6.8 million a second. */
const referenceNs = 147;

/** The same, here and now. */
export function bareNsNow(): number {
  const shape = latencyDistribution('zone');
  return bareLoop({ events: 500_000, pending: 1_000, delayUs: (word) => shape.draw(word) });
}

/** A speed measured here, while an event of the bare loop took `bareNs`, as it would be there. */
export function speedThere(speed: number, bareNs: number): number {
  return (speed * bareNs) / referenceNs;
}
