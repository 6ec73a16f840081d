/**
 * Writes a transformed scenario back into its raw data, because that is the form that a failure file stores. List
 * entries keep their order and all their unchanged keys. A key with the value undefined counts as absent.
 */
import { itemAt } from '../../base/lists.ts';
import {
  type FaultRule,
  formatDuration,
  type PlannedOperation,
  type Range,
  type Scenario,
} from '../../scenario/index.ts';
import { formatSize } from '../../values/units.ts';
import { phaseData, tripsData } from '../script-data.ts';
import type { Move } from './at-each-step.ts';

type Data = Readonly<Record<string, unknown>>;

export function dataWithScript(data: Data, { workload, phases, operations, faults }: Scenario): Data {
  const { broadcasts, maxGuaranteedBytes } = workload;
  return {
    ...data,
    workload: Object.assign({}, data.workload, {
      broadcasts,
      'guaranteed-size': maxGuaranteedBytes && formatSize(maxGuaranteedBytes),
    }),
    phases: phases.map((phase) => ({ in: phase.test, ...phaseData({ ...phase, atUs: phase.lastsUs }) })),
    operations: listOf(data.operations).map((entry, index) => ({
      ...entry,
      ...operationKeys(itemAt(operations, index)),
    })),
    faults: listOf(data.faults).map((entry, index) => ({ ...entry, ...faultKeys(itemAt(faults, index)) })),
  };
}

export function dataWithoutFault(data: Data, index: number): Data {
  return { ...data, faults: listOf(data.faults).toSpliced(index, 1) };
}

export function dataWithMove(data: Data, { faults }: Scenario, move: Move): Data {
  const { index, test, phase, through, trigger, fromUs, untilUs, hitsNodeOfStep } = move;
  const entries = listOf(data.faults);
  const { at, trips, times, wait, 'at-least': atLeast, ...action } = itemAt(entries, index);
  const moved = {
    ...action,
    ...(hitsNodeOfStep && { [itemAt(faults, index).verb]: 'it' }),
    in: test,
    phase,
    through,
    after: trigger.event,
    nth: trigger.nth,
    ...windowKeys(fromUs, untilUs),
  };
  return { ...data, faults: entries.with(index, moved) };
}

function operationKeys({ atUs, trips = 0, operation }: PlannedOperation): Data {
  const time = { at: formatDuration(atUs), ...tripsData('trips', trips) };
  if (operation.kind !== 'broadcast') return time;
  const { count, sizeBytes } = operation;
  return { ...time, count, ...(sizeBytes && { size: formatSize(sizeBytes) }) };
}

function faultKeys(rule: FaultRule): Data {
  const { timing, trips = 0 } = rule;
  return {
    ...(timing.kind === 'at' ? { at: formatDuration(timing.atUs) } : windowKeys(timing.fromUs, timing.untilUs)),
    ...tripsData('trips', trips),
    ...('for' in rule && { for: formatRange(rule.for) }),
    ...('restart' in rule && rule.restart !== 'never' && { restart: formatRange(rule.restart) }),
  };
}

function windowKeys(fromUs: number | undefined, untilUs: number | undefined): Data {
  return { from: fromUs ? formatDuration(fromUs) : undefined, until: untilUs ? formatDuration(untilUs) : undefined };
}

function formatRange({ min, max }: Range): string {
  return [...new Set([min, max])].map(formatDuration).join('..');
}

function listOf(section: unknown): readonly Data[] {
  return Array.isArray(section) ? section : [];
}
