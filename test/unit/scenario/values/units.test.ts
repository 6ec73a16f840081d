import { describe, expect, it } from 'vitest';
import {
  duration,
  formatDuration,
  formatFraction,
  formatSize,
  fraction,
  readQuantity,
  readRange,
  size,
} from '../../../../src/scenario/values/units.ts';

describe('a duration', () => {
  it.each([
    ['250us', 250],
    ['20ms', 20_000],
    ['1.5s', 1_500_000],
    ['2m', 120_000_000],
    ['1.5min', 90_000_000],
    ['0.000001s', 1],
    ['1.50ms', 1_500],
    ['24m', 1_440_000_000],
    ['0', 0],
    [0, 0],
    ['0s', 0],
  ])('%s is %d microseconds', (text, us) => {
    expect(readQuantity(duration, text)).toEqual({ value: us });
  });

  it.each([
    [20, '20 has no unit'],
    ['20', '20 has no unit'],
    ['20 parsecs', 'unknown unit "parsecs" in "20 parsecs"'],
    ['20 ms', 'a space inside "20 ms"; did you mean "20ms"?'],
    ['0.5us', '"0.5us" is finer than 1us'],
    ['1.2345678901s', '"1.2345678901s" is finer than 1us'],
    ['-5ms', 'expected a duration, found "-5ms"'],
    ['soon', 'expected a duration, found "soon"'],
    [true, 'expected a duration, found true'],
    [null, 'expected a duration, found nothing'],
    [[], 'expected a duration, found a list'],
    ['2401h', '"2401h" is more than 100d, the limit'],
    [`${'9'.repeat(400)}s`, `"${'9'.repeat(39)}…" is more than 100d, the limit`],
  ])('cannot be %j', (text, problem) => {
    expect(readQuantity(duration, text)).toMatchObject({ problem });
  });

  it.each([
    [0, '0s'],
    [1, '1us'],
    [999, '999us'],
    [1_000, '1ms'],
    [20_500, '20.5ms'],
    [1_500_000, '1.5s'],
    [2_000_001, '2.000001s'],
    [90_000_000, '90s'],
    [120_000_000, '2m'],
  ])('of %d microseconds is written %s', (us, text) => {
    expect(formatDuration(us)).toBe(text);
  });
});

describe('a fraction', () => {
  it.each([
    ['1%', 10_000],
    ['0.05%', 500],
    ['200ppm', 200],
    ['100%', 1_000_000],
    ['0.0001%', 1],
    [0, 0],
  ])('%s is %d ppm', (text, ppm) => {
    expect(readQuantity(fraction, text)).toEqual({ value: ppm });
  });

  it.each([
    [0.01, '0.01 has no unit; did you mean "1%"?'],
    ['0.01', '0.01 has no unit; did you mean "1%"?'],
    [5, '5 has no unit'],
    ['0.00001%', '"0.00001%" is finer than 1ppm'],
    ['101%', '"101%" is more than 100%, the limit'],
    ['5‰', 'expected a fraction, found "5‰"'],
  ])('cannot be %j', (text, problem) => {
    expect(readQuantity(fraction, text)).toMatchObject({ problem });
  });

  it.each([
    [0, '0%'],
    [50, '50ppm'],
    [200, '0.02%'],
    [500, '0.05%'],
    [10_000, '1%'],
    [123_456, '12.3456%'],
  ])('of %d ppm is written %s', (ppm, text) => {
    expect(formatFraction(ppm)).toBe(text);
  });
});

describe('a size', () => {
  it.each([
    ['16B', 16],
    ['4KiB', 4_096],
    ['1.5KiB', 1_536],
    ['1MiB', 1_048_576],
    ['181bytes', 181],
    ['320kB', 320_000],
    ['1.2MB', 1_200_000],
  ])('%s is %d bytes', (text, bytes) => {
    expect(readQuantity(size, text)).toEqual({ value: bytes });
  });

  it.each([
    ['1kb', 'unknown unit "kb" in "1kb"'],
    ['320 kB', 'a space inside "320 kB"; did you mean "320kB"?'],
    ['0.5B', '"0.5B" is finer than 1B'],
    ['17MiB', '"17MiB" is more than 16MiB, the limit'],
  ])('cannot be %j', (text, problem) => {
    expect(readQuantity(size, text)).toMatchObject({ problem });
  });

  it.each([
    [0, '0B'],
    [100, '100B'],
    [4_096, '4KiB'],
    [1_048_576, '1MiB'],
  ])('of %d bytes is written %s', (bytes, text) => {
    expect(formatSize(bytes)).toBe(text);
  });
});

describe('a range', () => {
  it.each([
    ['400ms..900ms', { min: 400_000, max: 900_000 }],
    ['5ms', { min: 5_000, max: 5_000 }],
    ['0..1s', { min: 0, max: 1_000_000 }],
    [0, { min: 0, max: 0 }],
  ])('%s holds both ends', (text, value) => {
    expect(readRange(duration, text)).toEqual({ value });
  });

  it.each([
    ['900ms..400ms', 'the range "900ms..400ms" is reversed; did you mean "400ms..900ms"?'],
    ['400..900ms', '400 has no unit'],
    ['400ms..', 'expected a duration, found ""'],
    ['..400ms', 'expected a duration, found ""'],
    ['1ms..2ms..3ms', 'expected one "..", found "1ms..2ms..3ms"'],
  ])('cannot be %j', (text, problem) => {
    expect(readRange(duration, text)).toMatchObject({ problem });
  });
});
