/** Writes drawn values as a scenario file has them. */
import { formatDuration, formatFraction } from '../../scenario/index.ts';
import { type RandomStream, roundToTwoDigits } from '../../simulator/random/stream.ts';

/** A part of a scenario file, as data. */
export type ScenarioFragment = Readonly<Record<string, unknown>>;

/** Draws a log-uniform fraction between bounds in parts per million, as a percentage such as `2.5%`. */
export function drawPercent(random: RandomStream, minPpm: number, maxPpm: number): string {
  return formatFraction(random.logUniform(minPpm, maxPpm));
}

/** The longest duration that a scenario may have. */
const maxDurationUs = 100 * 86_400_000_000;

/** Rounds a duration to two significant digits. */
export function roundedUs(us: number): number {
  return Math.min(roundToTwoDigits(us), maxDurationUs);
}

/** Rounds a duration and formats it for a scenario file, such as `20ms`. */
export function duration(us: number): string {
  return formatDuration(roundedUs(us));
}
