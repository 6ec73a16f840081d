/** The clocks of the running process, as `Date`, `performance` and `process.hrtime` show them. Its time zone is UTC. */
import { currentScope } from './scope.ts';

const RealDate = Date;
const { parse: realParse } = RealDate;

export function nowMs(): number {
  return Math.floor(currentScope().wallClockUs() / 1_000);
}

export function monotonicMs(): number {
  return currentScope().monotonicUs() / 1_000;
}

export function timeOriginMs(): number {
  const scope = currentScope();
  return (scope.wallClockUs() - scope.monotonicUs()) / 1_000;
}

export function hrtime([seconds, nanoseconds] = [0, 0]): [number, number] {
  const us = currentScope().monotonicUs() - seconds * 1e6 - nanoseconds / 1e3;
  const wholeSeconds = Math.floor(us / 1e6);
  return [wholeSeconds, Math.round((us - wholeSeconds * 1e6) * 1e3)];
}
hrtime.bigint = (): bigint => BigInt(currentScope().monotonicUs()) * 1_000n;

/** An ISO date without a time means UTC. An offset follows a time, so `01-02-2020` has none. */
const withZone = /^[+-]?\d{4,6}(?:-\d\d){0,2}$|(?:Z|GMT|UTC|(?:GMT|UTC|:[\d.]+) ?[+-]\d\d:?\d\d)(?: \(.*\))?$/;

export function parseDate(value: unknown): number {
  const text = String(value).trim();
  if (withZone.test(text)) return realParse(text);
  return realParse(/\dT\d/.test(text) ? `${text}Z` : `${text} UTC`);
}

/** The one argument of `new Date` that gives the same instant in every time zone. */
export function instantOf(values: readonly unknown[]): unknown {
  if (values.length === 0) return nowMs();
  if (values.length > 1) return Reflect.apply(RealDate.UTC, undefined, values);
  return typeof values[0] === 'string' ? parseDate(values[0]) : values[0];
}

export function dateText(): string {
  return dateMethods.toString.call(new RealDate(nowMs()));
}

const fields = ['FullYear', 'Month', 'Date', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'] as const;

function toDateString(this: Date): string {
  return this.toUTCString().replace(/^(\w+), (\d+) (\w+) (\S+) .*/, '$1 $3 $2 $4');
}

function toTimeString(this: Date): string {
  return this.toUTCString().replace(/.* (\S+) GMT$/, '$1 GMT+0000 (Coordinated Universal Time)');
}

/** The methods of a date that depend on the time zone. */
export const dateMethods = {
  ...Object.fromEntries(fields.map((field) => [`get${field}`, RealDate.prototype[`getUTC${field}`]])),
  ...Object.fromEntries(fields.map((field) => [`set${field}`, RealDate.prototype[`setUTC${field}`]])),
  getDay: RealDate.prototype.getUTCDay,
  getTimezoneOffset: () => 0,
  toDateString,
  toTimeString,
  toString(this: Date): string {
    return Number.isNaN(this.getTime()) ? 'Invalid Date' : `${toDateString.call(this)} ${toTimeString.call(this)}`;
  },
};
