/** Collects the extremes that a run reached, such as its largest message. A pass says nothing about larger values. */

import { type FaultRule, originOf } from '../../scenario/index.ts';
import type { Execution } from '../execution.ts';
import type { Bounds } from '../result.ts';
import { absenceBoundsOf } from './absences.ts';

/** Returns the minimum duration of a fault, and the key that sets it: `for` of a partition, or `restart` of a crash. */
export function lengthOfFault(rule: FaultRule): { readonly key: string; readonly us: number } | undefined {
  if ('for' in rule) return { key: 'for', us: rule.for.min };
  return 'restart' in rule && rule.restart !== 'never' ? { key: 'restart', us: rule.restart.min } : undefined;
}

const quote = 0x22;
const lineFeed = 0x0a;

export function boundsOfRun(execution: Execution): Bounds {
  const { simulator, scenario, checker, nemesis, phases, statistics, chaosEndUs } = execution;
  const { workloadStartUs = 0, performedOperations } = phases;
  const bounds = { messageBytes: 0, hasQuotes: false, hasLineBreaks: false, silenceUs: 0, faultUs: 0 };
  let previousUs = workloadStartUs;
  for (const { atUs, operation } of performedOperations) {
    if (operation.kind !== 'broadcast' || operation.isProbe) continue;
    bounds.silenceUs = Math.max(bounds.silenceUs, atUs - previousUs);
    previousUs = atUs;
    const { id, bytes } = operation.message;
    // Skip messages that the service never accepted, because they do not test the delivery of their content.
    if (!Number.isFinite(checker.messages.messages.get(id)?.committedSeq)) continue;
    bounds.messageBytes = Math.max(bounds.messageBytes, bytes.length);
    bounds.hasQuotes ||= bytes.includes(quote);
    bounds.hasLineBreaks ||= bytes.includes(lineFeed);
  }
  const healUs = Math.min(simulator.nowUs, workloadStartUs + chaosEndUs);
  for (const { action, when, atUs } of nemesis.injectedFaults) {
    if (originOf(action.timing) === 'adversary') continue;
    const { us = 0 } = lengthOfFault(action) ?? {};
    // A fault triggered by an event lasts its full duration. Other faults are cut off when the fault-injection phase
    // ends.
    const endUs = 'after' in when ? simulator.nowUs : healUs;
    bounds.faultUs = Math.max(bounds.faultUs, Math.min(us, endUs - atUs));
  }
  for (const { startUs, endUs } of nemesis.chosenFaults.outages)
    bounds.faultUs = Math.max(bounds.faultUs, Math.min(endUs, healUs) - startUs);
  for (const { value } of nemesis.extensions.lengths) bounds.faultUs = Math.max(bounds.faultUs, value);
  const clients = simulator.participants.flatMap(({ id, spec }) => (spec.role === 'client' ? id : []));
  return {
    ...bounds,
    ...roomBoundsOf(checker),
    ...absenceBoundsOf(checker, clients),
    clients: scenario.topology.clients,
    sendersAtOnce: statistics.sendersAtOnce,
    clockStepUs: simulator.clocks.largestStepUs,
  };
}

function roomBoundsOf({ messages }: Execution['checker']): Pick<Bounds, 'members' | 'rooms'> {
  const bounds = { members: 0, rooms: 0 };
  for (const room of messages.rooms.values()) {
    if (!room.messages.some(({ committedSeq }) => Number.isFinite(committedSeq))) continue;
    bounds.rooms++;
    bounds.members = Math.max(bounds.members, room.receivers.filter(({ state }) => state === 'member').length);
  }
  return bounds;
}
