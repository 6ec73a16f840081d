/**
 * Fixes the time zone to UTC and the locale to `en-US`. ICU shares both among all threads, including tutti's own, so
 * the defaults are replaced in JavaScript.
 */
import { defined } from '../../../../base/assert.ts';
import { type NodeInternal, replace } from '../system.ts';

type Global = typeof globalThis;

/** `en-US` is also the fallback for locales that ICU does not know. */
const withDefault = (locales: NodeInternal) =>
  locales === undefined ? 'en-US' : [...Intl.getCanonicalLocales(locales), 'en-US'];

function inUtc(options: NodeInternal): object {
  return options?.timeZone === undefined ? { __proto__: options, timeZone: 'UTC' } : options;
}

/** Changes the arguments of a function or a class. */
function adapt(owner: NodeInternal, name: string, change: (...args: NodeInternal[]) => unknown[]): void {
  const real = owner[name];
  const adapted: NodeInternal = new Proxy(real, {
    apply: (_real, receiver, args) => Reflect.apply(real, receiver, change(...args)),
    construct: (_real, args, newTarget) =>
      Reflect.construct(real, change(...args), newTarget === adapted ? real : newTarget),
  });
  replace(owner, { [name]: adapted });
  if (real.prototype !== undefined) replace(real.prototype, { constructor: adapted });
}

export function fixLocale(global: Global): void {
  const localized = (locales: unknown, options: unknown) => [withDefault(locales), options];
  const localizedInUtc = (locales: unknown, options: unknown) => [withDefault(locales), inUtc(options)];
  for (const name of Object.getOwnPropertyNames(global.Intl)) {
    if (Reflect.get(global.Intl, name).supportedLocalesOf === undefined) continue;
    adapt(global.Intl, name, name === 'DateTimeFormat' ? localizedInUtc : localized);
  }
  for (const part of ['', 'Date', 'Time']) adapt(global.Date.prototype, `toLocale${part}String`, localizedInUtc);
  for (const { prototype } of [global.Number, global.BigInt]) adapt(prototype, 'toLocaleString', localized);
  for (const name of ['toLocaleLowerCase', 'toLocaleUpperCase']) adapt(global.String.prototype, name, localized);
  adapt(global.String.prototype, 'localeCompare', (other, locales, options) => [other, withDefault(locales), options]);
  formatVirtualNow(global);
  fixTemporal(global);
}

/** Without a date, a formatter would read the real clock. */
function formatVirtualNow(global: Global): void {
  const { prototype } = global.Intl.DateTimeFormat;
  const formatOf = defined(Object.getOwnPropertyDescriptor(prototype, 'format')?.get, 'the getter of format');
  adapt(prototype, 'formatToParts', (date = Date.now()) => [date]);
  Object.defineProperty(prototype, 'format', {
    get() {
      const format = formatOf.call(this);
      return (date = Date.now()) => format(date);
    },
  });
}

/** Node can be built without `Temporal`. */
function fixTemporal({ Temporal }: NodeInternal): void {
  if (Temporal === undefined) return;
  const instant = () => Temporal.Instant.fromEpochMilliseconds(Date.now());
  const zoned = (zone = 'UTC') => instant().toZonedDateTimeISO(zone);
  replace(Temporal.Now, {
    instant,
    timeZoneId: () => 'UTC',
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (zone?: string) => zoned(zone).toPlainDateTime(),
    plainDateISO: (zone?: string) => zoned(zone).toPlainDate(),
    plainTimeISO: (zone?: string) => zoned(zone).toPlainTime(),
  });
  for (const name of Object.getOwnPropertyNames(Temporal).filter((each) => each !== 'Now')) {
    adapt(Temporal[name].prototype, 'toLocaleString', (locales, options) => [
      withDefault(locales),
      name === 'ZonedDateTime' ? options : inUtc(options),
    ]);
  }
}

export function fixTimeZone(global: Global): void {
  const { UTC } = global.Date;
  const prototype: NodeInternal = global.Date.prototype;
  for (const name of Object.getOwnPropertyNames(prototype)) {
    if (/^[gs]etUTC/.test(name)) replace(prototype, { [name.replace('UTC', '')]: prototype[name] });
  }
  const format = (value: Date, pattern: string) =>
    prototype.toUTCString.call(value).replace(/^(\w+), (\d+) (\w+) (\S+) (\S+) GMT$/, pattern);
  const date = '$1 $3 $2 $4';
  const time = '$5 GMT+0000 (Coordinated Universal Time)';
  replace(prototype, {
    toString(this: Date) {
      return format(this, `${date} ${time}`);
    },
    toDateString(this: Date) {
      return format(this, date);
    },
    toTimeString(this: Date) {
      return format(this, time);
    },
    getTimezoneOffset(this: Date) {
      return Number.isNaN(this.getTime()) ? Number.NaN : 0;
    },
    getYear(this: Date) {
      return this.getUTCFullYear() - 1900;
    },
    setYear(this: Date, year: number) {
      return this.setUTCFullYear(year >= 0 && year < 100 ? 1900 + year : year);
    },
  });
  adapt(global.Date, 'parse', (text) => [withZone(`${text}`)]);
  adapt(global, 'Date', (...args) => {
    if (args.length > 1) return [Reflect.apply(UTC, undefined, args)];
    return typeof args[0] === 'string' ? [withZone(args[0])] : args;
  });
}

const isoDate = /^(?:[+-]\d\d)?\d{4}(?:-\d\d){0,2}$/;
const isoLocalTime = /\dT[\d:.]+$/i;
const zone = /\d.*(?<![a-z])(?:Z|UTC?|GMT|[ECMP][SD]T)(?![a-z])|:[\d.]+\s*(?:[AP]M\s*)?[+-]\d/i;

/** V8 reads a text without a time zone as local time, except for an ISO date without a time. */
function withZone(text: string): string {
  if (isoDate.test(text) || zone.test(text.replace(/\(.*\)/, ''))) return text;
  return isoLocalTime.test(text) ? `${text}Z` : `${text} Z`;
}
