/** Every change that shrinking tries is an `Edit`. Any edits of a run can be combined into one candidate run. */

import { defined } from '../../../base/assert.ts';
import type { RoomSpec } from '../../../contract/index.ts';
import { ruleIdsOf } from '../../../run/nemesis/nemesis.ts';
import { clientName, type FaultRule, targetsOf } from '../../../scenario/index.ts';
import { type FaultId, faultName, isOfFault, ruleName, type Schedule } from '../../../simulator/random/index.ts';
import { type PreparedScenario, prepareWith } from '../../load/prepare.ts';
import { afterDeparture, withSameDepartures } from './departures.ts';
import { withoutElements } from './elements.ts';
import type { Removable } from './next-removal.ts';
import type { Candidate, FailingRun } from './trials.ts';

export type ScenarioData = PreparedScenario['data'];

/** A candidate run while edits are being applied to it. Its scenario is still raw, unparsed data. */
export interface Draft {
  readonly data: ScenarioData;
  /** If set, replaces `topology.rooms` in `data`. Edits use this parsed form because the key has many notations. */
  readonly rooms?: readonly RoomSpec[];
  readonly schedule: Schedule;
}

export interface Change {
  /** The names of the schedule elements to remove. */
  readonly removes?: readonly string[];
  readonly change?: (draft: Draft) => Partial<Draft>;
}

export type Edit = Change & Removable;

/** A shrinking pass proposes edits for a run. `needed` names the edits that are known to make the failure disappear. */
export type Pass = (run: FailingRun, needed: ReadonlySet<string>) => readonly Edit[];

/**
 * Applies the edits to the run. The remaining elements keep their timing, because most bugs are races. Returns
 * undefined if the edited scenario is invalid.
 */
export function candidateOf(run: FailingRun, edits: readonly Change[]): Candidate | undefined {
  const removed = new Set(edits.flatMap(({ removes = [] }) => removes));
  const smaller = removed.size === 0 ? run.schedule : withoutElements(withFaultsAfterMessages(run, removed), removed);
  let draft: Draft = { data: run.prepared.data, schedule: withSameDepartures(smaller, run.schedule, run.departures) };
  for (const { change } of edits) draft = { ...draft, ...change?.(draft) };
  const { schedule, rooms } = draft;
  const data = rooms === undefined ? draft.data : withRooms(draft.data, rooms, run.prepared);
  const prepared = data === run.prepared.data ? run.prepared : prepareWith(run.prepared, data);
  return prepared && { prepared, schedule, alignedTo: hasShiftingIds(schedule) ? run.occurrences : undefined };
}

/**
 * A fault may have to hit a message in flight, but in a smaller run that message leaves at a slightly different time.
 * So each fault that follows one of the finding's messages is scheduled relative to that message's departure, unless
 * its rule already waits for another event.
 */
function withFaultsAfterMessages(run: FailingRun, removed: ReadonlySet<string>): Schedule {
  const { schedule, timesUs, messageIds, namedMessages, departures } = run;
  const kept = [...messageIds].flatMap(([name, id]) => (namedMessages.includes(id) && !removed.has(name) ? id : []));
  const faults = (schedule.faults ?? []).map(({ fault, when }) => {
    if ('after' in when && hasTrigger(run, fault)) return { fault, when };
    const atUs = defined(timesUs.get(faultName(fault)), 'the time of a fault');
    return { fault, when: afterDeparture(atUs, kept, departures) ?? { atUs } };
  });
  return { ...schedule, faults };
}

export function ruleOf({ prepared: { scenario } }: Candidate, fault: FaultId): FaultRule {
  const index = ruleIdsOf(scenario.faults).map(ruleName).indexOf(ruleName(fault));
  return defined(scenario.faults[index], 'the rule of a fault');
}

/** Whether the rule of the fault waits for an event. */
export function hasTrigger(run: FailingRun, fault: FaultId): boolean {
  return ruleOf(run, fault).timing.kind === 'after';
}

export function isOfAdversary(run: Candidate, fault: FaultId): boolean {
  return ruleOf(run, fault).timing.kind === 'adversary';
}

/** Whether the fault's rule uses the target `it`, which means the node on which the triggering event happened. */
export function needsEventNode(run: FailingRun, fault: FaultId): boolean {
  const rule = ruleOf(run, fault);
  return targetsOf(rule).some(([target, [key]]) => key === rule.verb && target.kind === 'it');
}

export function sectionOf(data: ScenarioData, section: string): ScenarioData {
  return (data[section] ?? {}) as ScenarioData;
}

export function withKeys(data: ScenarioData, section: string, keys: ScenarioData): ScenarioData {
  return { ...data, [section]: { ...sectionOf(data, section), ...keys } };
}

/** A room with more members than this is written as a count, provided that its members are clients 1 to n. */
const maxListedMembers = 12;

export function withRooms(
  data: ScenarioData,
  rooms: readonly RoomSpec[],
  { scenario }: PreparedScenario,
): ScenarioData {
  const notationOf = (members: RoomSpec['members']) =>
    members.length > maxListedMembers && members.every((client, index) => client === index + 1)
      ? members.length
      : members.map((client) => clientName(client, scenario.programs));
  const entries = rooms.map(({ name, members }) => [name, { members: notationOf(members) }]);
  return withKeys(data, 'topology', { rooms: Object.fromEntries(entries) });
}

/** Whether the schedule refers to packets, disk operations or events by counters, which shift in a smaller run. */
function hasShiftingIds({ overrides, faults = [] }: Schedule): boolean {
  return overrides.some(({ decision }) => !isOfFault(decision)) || faults.some(({ when }) => 'after' in when);
}
