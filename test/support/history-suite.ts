/**
 * Tests of the checker: histories with the checks of their findings, and histories without a finding. Each runs twice:
 * reports share the bytes of a message, or have copies.
 */

import { describe, expect, it } from 'vitest';
import { mergeViolations } from '../../src/checker/index.ts';
import { messageChecks } from '../../src/checker/messages/checks.ts';
import type { FindingKind, Violation } from '../../src/contract/index.ts';
import { checkScript, type HistoryOptions } from './history-script.ts';
import { causesOf } from './results.ts';

interface Example {
  readonly title: string;
  readonly checks: readonly string[];
  readonly history: string;
  readonly options: HistoryOptions | undefined;
}

/** The findings of a run that ends after this history. Unless the history has `overdue`, the run is cut short. */
export function findingsOf(history: string, options?: HistoryOptions): readonly Violation[] {
  return causesOf(
    mergeViolations(checkScript(`${history}; ended`, options).findings(history.includes('overdue')).violations),
  );
}

export function rejects(
  checks: string | readonly string[],
  title: string,
  history: string,
  options?: HistoryOptions,
): Example {
  return { title: `rejects: ${title}`, checks: [checks].flat(), history, options };
}

/** The history must leave nothing open except outcomes. */
export function accepts(title: string, history: string, options?: HistoryOptions): Example {
  return { title: `accepts: ${title}`, checks: [], history: `${history}; answered; healed; overdue`, options };
}

/** Of the message checker. */
export function checksOfKinds(...kinds: readonly FindingKind[]): readonly string[] {
  return Object.entries(messageChecks).flatMap(([check, { kind }]) => (kinds.includes(kind) ? [check] : []));
}

/** Each of `covered` needs a history. */
export function describeHistories(name: string, covered: readonly string[], examples: readonly Example[]): void {
  describe(name, () => {
    it.each(examples)('$title', ({ checks, history, options }) => {
      for (const copied of [false, true]) {
        expect(findingsOf(history, { ...options, copied }).map(({ check }) => check)).toEqual(checks);
      }
    });

    it('has a history for each check', () => {
      expect(examples.flatMap(({ checks }) => checks)).toEqual(expect.arrayContaining([...covered]));
    });
  });
}
