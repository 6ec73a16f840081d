/**
 * Edits that reduce extreme values, so that a shrunk failure keeps a week-long outage or a 1 MB message only if needed.
 */

import { defined } from '../../../base/assert.ts';
import { makeMessage } from '../../../contract/index.ts';
import { lengthOfFault } from '../../../run/facts/bounds.ts';
import { ruleIdsOf } from '../../../run/nemesis/nemesis.ts';
import { unusualCharacters } from '../../../run/workload/body.ts';
import { formatDuration } from '../../../scenario/index.ts';
import { faultName, ruleName } from '../../../simulator/random/index.ts';
import { type Change, hasTrigger, type ScenarioData } from './edit.ts';
import type { FailingRun } from './trials.ts';

const timesUs = [30e6, 300e6, 3_600e6, 86_400e6];
const sizesBytes = [1_000, 10_000, 100_000, 1_000_000];

export interface MilderValue extends Change {
  /** Describes the extreme value that the change removes, such as `a text above 1000 bytes`. */
  readonly value: string;
}

type MilderValues = (run: FailingRun) => readonly MilderValue[];

/**
 * One function for each kind of extreme value, such as message size. Each returns edits that cap that value in the
 * given run, ordered from the lowest cap to the highest.
 */
export const milderValues: readonly MilderValues[] = [
  (run) =>
    sizesBytes.flatMap((bytes) =>
      named(
        `a text above ${bytes} bytes`,
        changedBodies(run, (body) => prefixOf(body, bytes)),
      ),
    ),
  ...unusualCharacters.map(({ name, pattern }): MilderValues => {
    // Keep the size in bytes, because it determines where socket reads split the text.
    const replace = (body: string) => body.replace(pattern, (found) => '.'.repeat(Buffer.byteLength(found)));
    return (run) => named(`a text with ${name}`, changedBodies(run, replace));
  }),
  (run) =>
    timesUs.flatMap((us) => named(`a fault or an idle period longer than ${formatDuration(us)}`, shorterGaps(run, us))),
  (run) => timesUs.flatMap((us) => named(`a clock step above ${formatDuration(us)}`, smallerClockSteps(run, us))),
];

function named(value: string, changes: readonly Change[]): MilderValue[] {
  return changes.map((change) => ({ ...change, value }));
}

/** Truncates the body to at most `bytes`, without splitting a character or leaving trailing white space. */
function prefixOf(body: string, bytes: number): string {
  const { read } = new TextEncoder().encodeInto(body, new Uint8Array(bytes));
  return read === body.length ? body : body.slice(0, read).trimEnd();
}

function changedBodies({ schedule }: FailingRun, change: (body: string) => string): Change[] {
  const operations = (schedule.operations ?? []).map((timed) => {
    const { operation } = timed;
    if (operation.kind !== 'broadcast') return timed;
    const { id, bytes } = operation.message;
    const body = new TextDecoder().decode(bytes.subarray(id.length + 1));
    const changed = change(body);
    return changed === body ? timed : { ...timed, operation: { ...operation, message: makeMessage(id, changed) } };
  });
  if (operations.every((timed, nth) => timed === schedule.operations?.[nth])) return [];
  return [{ change: (draft) => ({ schedule: { ...draft.schedule, operations } }) }];
}

/** Shortens every idle period, in which no operation happens and no fault begins or ends, to at most `maxGapUs`. */
function shorterGaps(run: FailingRun, maxGapUs: number): Change[] {
  const { schedule, prepared } = run;
  const { operations = [], faults = [], healAtUs = 0 } = schedule;
  const names = ruleIdsOf(prepared.scenario.faults).map(ruleName);
  const spans = faults.map(({ fault, when }) => {
    const rule = names.indexOf(ruleName(fault));
    const length = lengthOfFault(defined(prepared.scenario.faults[rule], 'the rule of a fault'));
    const fromUs = run.timesUs.get(faultName(fault)) ?? 0;
    return { fault, when, rule, key: length?.key, fromUs, untilUs: fromUs + (length?.us ?? 0) };
  });
  const busyTimesUs = [
    0,
    healAtUs,
    ...operations.map(({ atUs }) => atUs),
    ...spans.flatMap((s) => [s.fromUs, s.untilUs]),
  ];
  const cuts = busyTimesUs
    .sort((a, b) => a - b)
    .map((untilUs, nth) => ({ untilUs, us: untilUs - (busyTimesUs[nth - 1] ?? 0) - maxGapUs }))
    .filter(({ us }) => us > 0);
  if (cuts.length === 0) return [];
  const moved = (atUs: number) => cuts.reduce((rest, { untilUs, us }) => (untilUs <= atUs ? rest - us : rest), atUs);
  const rules = [...((prepared.data.faults ?? []) as readonly ScenarioData[])];
  for (const { rule, key, fromUs, untilUs } of spans) {
    const us = moved(untilUs) - moved(fromUs);
    if (key !== undefined && us < untilUs - fromUs) rules[rule] = { ...rules[rule], [key]: formatDuration(us) };
  }
  const shorter = {
    ...schedule,
    operations: operations.map((timed) => ({ ...timed, atUs: moved(timed.atUs) })),
    faults: spans.map(({ fault, when, fromUs }) => {
      const isKept = moved(fromUs) === fromUs || ('after' in when && hasTrigger(run, fault));
      return { fault, when: isKept ? when : { atUs: moved(fromUs) } };
    }),
    ...(schedule.healAtUs !== undefined && { healAtUs: moved(healAtUs) }),
  };
  return [
    { change: ({ data }) => ({ data: 'faults' in data ? { ...data, faults: rules } : data, schedule: shorter }) },
  ];
}

function smallerClockSteps({ prepared: { scenario, data } }: FailingRun, maxUs: number): Change[] {
  const isLarger = scenario.faults.map((rule) => rule.verb === 'clock-step' && rule.by.min > maxUs);
  if (!isLarger.includes(true)) return [];
  const faults = (data.faults as readonly ScenarioData[]).map((rule, nth) =>
    isLarger[nth] ? { ...rule, by: formatDuration(maxUs) } : rule,
  );
  return [{ change: () => ({ data: { ...data, faults } }) }];
}
