/** Reads the time of a log's line, from tutti's own field `time` or from the field of a common logger. */

import { quoteValue } from '../../scenario/values/wording.ts';
import type { LineFields, LineMistake } from './line.ts';

const secondUs = 1_000_000;
const millisecondUs = 1_000;

interface TimeField {
  readonly name: string;
  /** The unit of a number that is no time since 1970. */
  readonly unitUs: number;
  /**
   * Chat products give this name to the time of a message, and sorting by that time would hide a wrong order. So the
   * field counts only beside a logger's level.
   */
  readonly needsLevel: boolean;
}

/** If a line has several of these fields, the first one counts. */
const timeFields: readonly TimeField[] = [
  { name: 'time', unitUs: millisecondUs, needsLevel: false }, // pino, bunyan, slog, zerolog, logrus
  { name: '@timestamp', unitUs: millisecondUs, needsLevel: false }, // Logstash, Elastic Common Schema
  { name: '@t', unitUs: millisecondUs, needsLevel: false }, // Serilog
  { name: 'asctime', unitUs: millisecondUs, needsLevel: false }, // python-json-logger
  { name: 'timestamp', unitUs: millisecondUs, needsLevel: true }, // winston, structlog, tracing
  { name: 'ts', unitUs: secondUs, needsLevel: true }, // zap
];

const levelFields = ['level', 'levelname', 'severity'];

export const timeForms =
  'a time is a number of milliseconds, such as 1767261600000, or ISO 8601, such as "2026-01-01T10:00:00.000Z"';

export interface Time {
  readonly field: string;
  readonly us: number;
  /** The value cannot show a fraction of a second. */
  readonly isWholeSeconds: boolean;
}

export type LineTime =
  /** `ambiguous`: the time of the line or of its message, see `needsLevel`. */
  | { readonly kind: 'time' | 'ambiguous'; readonly time: Time }
  | { readonly kind: 'none' }
  | { readonly kind: 'mistake'; readonly mistake: LineMistake };

export function timeOfLine(fields: LineFields): LineTime {
  const [field, second] = timeFields.filter(({ name }) => fields[name] !== undefined);
  if (field === undefined) return { kind: 'none' };
  const value = fields[field.name];
  const hasLevel = levelFields.some((name) => fields[name] !== undefined);
  const mayHaveAnyUnit = hasLevel || field.name !== 'time';
  const time = parseTime(value, field, mayHaveAnyUnit);
  if (field.needsLevel && !hasLevel) return time === undefined ? { kind: 'none' } : { kind: 'ambiguous', time };
  if (field.needsLevel && second !== undefined)
    return mistakeOf(
      `the line has both "${field.name}" and "${second.name}", and one of them may be the time of the message`,
      'log the time of the line as "time"',
    );
  if (time === undefined) return mistakeOf(`expected a time as "${field.name}", found ${quoteValue(value)}`, timeForms);
  return { kind: 'time', time };
}

function mistakeOf(message: string, remedy: string): LineTime {
  return { kind: 'mistake', mistake: { message, remedy } };
}

/**
 * Undefined if the value is no time in a known format. Most loggers can write their time since 1970 in any unit from
 * seconds to nanoseconds, and the size of the number shows which.
 */
function parseTime(value: unknown, { name, unitUs }: TimeField, mayHaveAnyUnit: boolean): Time | undefined {
  const timeOf = (us: number, isWholeSeconds: boolean) =>
    Number.isSafeInteger(us) && us >= 0 ? { field: name, us, isWholeSeconds } : undefined;
  // `parseKeepingIntegers` returns microseconds and nanoseconds as text.
  const number = typeof value === 'string' && /^\d{16,}$/.test(value) ? Number(value) : value;
  if (typeof number === 'number') {
    const unit = (mayHaveAnyUnit ? epochUnitUsOf(number) : undefined) ?? unitUs;
    return timeOf(Math.round(number * unit), unit === secondUs && Number.isInteger(number));
  }
  const match = typeof value === 'string' ? isoPattern.exec(value) : null;
  if (match === null) return undefined;
  const [, date, clock, fraction = '', utc, zoneHours, zoneMinutes = '00'] = match;
  const offset = zoneHours === undefined ? '' : `${zoneHours}:${zoneMinutes}`;
  // `Date.parse` would drop the digits after the milliseconds, but they decide the order of lines.
  const fractionUs = Number(fraction.slice(0, 6).padEnd(6, '0'));
  return timeOf(Date.parse(`${date}T${clock}${utc ? 'Z' : offset}`) * millisecondUs + fractionUs, fraction === '');
}

/** ISO 8601, also with the space of RFC 3339 (section 5.6), and with the zones that Postgres and Python write. */
const isoPattern = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d)?)(?:[.,](\d+))? ?(?:(Z|UTC)|([+-]\d\d):?(\d\d)?)?$/i;

/** The unit in which the number is a time since 1970 that lies in the years 2020 to 2096. */
function epochUnitUsOf(number: number): number | undefined {
  return [secondUs, millisecondUs, 1, 0.001].find((unitUs) => number * unitUs >= 1.6e15 && number * unitUs < 4e15);
}

/** Whether seconds since 1970 were read as milliseconds, which would make each wait a thousand times too short. */
export function looksLikeEpochSeconds({ us }: Time): boolean {
  return epochUnitUsOf(us / millisecondUs) === secondUs;
}
