/**
 * Tests of a property: histories that it must reject, each by the named checks, and histories that it must accept.
 * The other properties check each history too. Each runs twice: reports share the bytes of a message, or have copies.
 */
import { describe, expect, it } from 'vitest';
import { commonProperties } from '../../src/checker/index.ts';
import type { PropertyFactory } from '../../src/contract/index.ts';
import { checkScript, type HistoryOptions } from './history-script.ts';

/** Only the message checker reports these. */
const checksById = ['ordered/total-order', 'all-or-nothing/validity'];

type Setting = Omit<HistoryOptions, 'properties' | 'copied'>;

/** `property/check`, or several; the first is what the history is about. */
type Checks = string | readonly [string, ...string[]];

interface Bad {
  readonly title: string;
  readonly checks: Checks;
  readonly history: string;
  readonly setting: Setting | undefined;
}

type Good = Omit<Bad, 'checks'>;

/** A history that must be rejected by exactly these checks. */
export function rejects(checks: Checks, title: string, history: string, setting?: Setting): Bad {
  return { title, checks, history, setting };
}

/** A history that must be accepted, with nothing left open. */
export function accepts(title: string, history: string, setting?: Setting): Good {
  return { title, history, setting };
}

/** All properties except those that need connections and outcomes in each history. */
export const modestProperties = commonProperties.filter(
  ({ name }) => name !== 'liveness' && name !== 'bounded-latency',
);

/** The properties that check the histories of one property. */
function propertiesFor(factory: PropertyFactory): readonly PropertyFactory[] {
  return [...new Set([...modestProperties, factory])];
}

/** Declares the tests of one property; each of its checks needs a history. */
export function describeProperty(factory: PropertyFactory, bad: readonly Bad[], good: readonly Good[]): void {
  describe.each([
    { bytes: 'shared', copied: false },
    { bytes: 'copied', copied: true },
  ])(`${factory.name}, bytes $bytes`, ({ copied }) => {
    it.each(bad)('rejects: $title', ({ checks, history, setting }) => {
      const { violations } = checkScript(history, { ...setting, properties: propertiesFor(factory), copied });
      const violated = new Set(violations.map(({ property, check }) => `${property}/${check}`));
      expect([...violated].sort()).toEqual([checks].flat().sort());
    });

    it.each(good)('accepts: $title', ({ history, setting }) => {
      const checker = checkScript(history, { ...setting, properties: propertiesFor(factory), copied });
      checker.healed();
      expect(checker.pending()).toBeUndefined();
      checker.onDeadline();
      checker.ended();
      expect(checker.violations).toEqual([]);
      expect(checker.isDecided).toBe(false);
    });
  });

  it(`${factory.name} has no idle check`, () => {
    const about = new Set(bad.map(({ checks }) => [checks].flat()[0]));
    const checks = Object.keys(factory.checks).map((check) => `${factory.name}/${check}`);
    expect(checks.filter((check) => !about.has(check) && !checksById.includes(check))).toEqual([]);
  });
}
