import crypto from 'node:crypto';
import dns from 'node:dns';
import fs, { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import os from 'node:os';
import timers from 'node:timers';
import { afterEach, describe, expect, it } from 'vitest';
import { installGlobals } from '../../../../src/simulator/runtime/globals.ts';
import { BannedCall, guard, runGuarded, runUnguarded } from '../../../../src/simulator/sandbox/guard.ts';

installGlobals();

afterEach(() => {
  guard.isGuarding = false;
  guard.contractViolations.length = 0;
});

const noon = new Date(1_700_000_000_000);

describe('a watching guard', () => {
  it('allows calls that give the same result everywhere', () => {
    const pure = runGuarded(() => [
      new Date(0).toISOString(),
      new Date(noon).getTime(),
      new Date('2020-01-01').getTime(),
      new Date('2020-01-01T00:00:00+01:00').getUTCHours(),
      Date.parse('Thu, 01 Jan 1970 00:00:00 GMT'),
      Date.UTC(2020, 1),
      noon instanceof Date,
      crypto.createHash('sha256').update('x').digest('hex').length,
      structuredClone({ a: 1 }).a,
      os.EOL,
      new File([], 'x', { lastModified: 7 }).lastModified,
      new Event('x').type,
    ]);
    expect(pure).toEqual([
      '1970-01-01T00:00:00.000Z',
      1_700_000_000_000,
      1_577_836_800_000,
      23,
      0,
      1_580_515_200_000,
      true,
      64,
      1,
      os.EOL,
      7,
      'x',
    ]);
    expect(guard.contractViolations).toEqual([]);
  });

  it('allows Node itself to make banned calls for a permitted one', () => {
    // Node's loader calls `fs.readFileSync`.
    const require = createRequire(import.meta.url);
    runGuarded(() => require('../../../../package.json'));
    expect(guard.contractViolations).toEqual([]);
  });

  it('names an alternative', () => {
    expect(() => runGuarded(() => fs.existsSync('.'))).toThrow(
      'protocol code calls fs.existsSync(); a protocol has no real sockets or files, so use host.send',
    );
  });

  it('records a contract violation before it throws, so that catching the error does not hide it', () => {
    runGuarded(() => {
      try {
        fs.existsSync('.');
      } catch {
        // Nobody will know.
      }
    });
    expect(guard.contractViolations.map(({ description }) => description)).toEqual([
      expect.stringMatching(/^calls fs\.existsSync\(\); /),
    ]);
  });

  it('points at the line and column of the call', () => {
    expect(() => runGuarded(() => fs.existsSync('.'))).toThrow(); // the marked line
    const lines = readFileSync('test/unit/simulator/sandbox/guard.isolated.test.ts', 'utf8').split('\n');
    const line = lines.findIndex((text) => text.includes('// the marked') && !text.includes('includes'));
    const column = (lines[line] as string).indexOf('existsSync') + 1;
    expect(guard.contractViolations[0]?.where).toBe(
      `test/unit/simulator/sandbox/guard.isolated.test.ts:${line + 1}:${column}`,
    );
  });

  it('points there however short stacks are', () => {
    const before = Error.stackTraceLimit;
    Error.stackTraceLimit = 0;
    const swallow = () => runGuarded(() => fs.existsSync('.'));
    expect(swallow).toThrow(BannedCall);
    expect(Error.stackTraceLimit).toBe(0);
    Error.stackTraceLimit = before;
    expect(guard.contractViolations[0]?.where).toMatch(/^test\/unit\/simulator\/sandbox\/guard\.isolated\.test\.ts:/);
  });

  it.each(['prng', 'pseudoRandomBytes', 'rng'])('switches the function of a lazy property, each time: %s', (name) => {
    const lazy = crypto as never as Record<string, (size: number) => Uint8Array>;
    const simulated = runGuarded(() => crypto.randomBytes(8));
    expect(runGuarded(() => lazy[name]?.(8))).toEqual(simulated);
    expect(runGuarded(() => lazy[name]?.(8))).toEqual(simulated);
  });

  it('keeps one contract violation per source position, and at most a hundred', () => {
    const swallow = (act: () => void) => {
      try {
        act();
      } catch {
        // On and on.
      }
    };
    runGuarded(() => {
      for (let i = 0; i < 10; i++) swallow(() => fs.existsSync('.'));
    });
    expect(guard.contractViolations).toHaveLength(1);
    runGuarded(() => {
      for (const owner of [fs, os, dns] as never as Record<string, () => void>[]) {
        for (const name of Object.keys(owner)) swallow(() => owner[name]?.());
      }
    });
    expect(guard.contractViolations).toHaveLength(100);
  });
});

describe('a guard that does not watch', () => {
  it('keeps identities, classes and statics', () => {
    expect(timers.setTimeout).toBe(globalThis.setTimeout);
    expect(new Date(0).constructor).toBe(Date);
    expect(class extends Date {}.UTC).toBe(Date.UTC);
    expect(Object.getPrototypeOf(new (class extends Date {})(0))).toBeInstanceOf(Date);
    expect(new Intl.Collator('en')).toBeInstanceOf(Intl.Collator);
    expect(Date.length).toBe(7);
    expect(Date.name).toBe('Date');
  });

  it('gives the time of day and chance', () => {
    expect(new Date() > noon).toBe(true);
    expect(Date()).toMatch(/^\w{3} \w{3} \d\d \d{4}/);
    expect(Math.random()).not.toBe(Math.random());
  });

  it('is not laid twice', () => {
    const getter = () => Object.getOwnPropertyDescriptor(Object.getPrototypeOf(performance), 'timeOrigin')?.get;
    const before = [Date.now, getter()];
    installGlobals();
    expect([Date.now, getter()]).toEqual(before);
  });
});

describe('watched and unwatched', () => {
  it('restore the flag in every case', () => {
    expect(() =>
      runGuarded(() => {
        runUnguarded(() => fs.existsSync('.'));
        expect(guard.isGuarding).toBe(true);
        throw new RangeError('x');
      }),
    ).toThrow(RangeError);
    expect(guard.isGuarding).toBe(false);
    runUnguarded(() => undefined);
    expect(guard.isGuarding).toBe(false);
  });
});
