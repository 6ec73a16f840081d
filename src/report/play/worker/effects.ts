/** Finds the effects of the user's edits in a run. */
import { faultBandsOf } from '../../../run/counters/fault-bands.ts';
import { type RunDetails, traceOf } from '../../../run/index.ts';
import type { FaultBand } from '../../../run/result.ts';
import type { Case } from '../../../scenario/index.ts';
import { broadcastOf } from '../../../simulator/index.ts';
import { faultName, idOf, isOfFault, type Override, patternOf } from '../../../simulator/random/index.ts';
import type { Flight, SceneOutage } from '../scene.ts';
import type { EditEffect } from './apply-edits.ts';

interface PlayedRun {
  readonly case: Case;
  readonly details: RunDetails;
  readonly flights: readonly Flight[];
  readonly outages: readonly SceneOutage[];
}

export function hasEachHappened(effects: readonly EditEffect[], run: PlayedRun): readonly boolean[] {
  const sent = new Set(traceOf(run.details).entries.map((entry) => broadcastOf(entry)?.message.id));
  const injected = new Set(run.details.injectedFaults.map(({ fault }) => faultName(fault)));
  return effects.map((effect) => {
    if (effect.kind === 'message') return sent.has(effect.id);
    if (effect.kind === 'fault') return injected.has(effect.name);
    if (effect.kind === 'switch') return true;
    return isOfFault(effect.decision) ? hasEndedFault(effect, run) : flightsHitBy(effect, run).length > 0;
  });
}

function hasEndedFault({ decision, value }: Override, { outages }: PlayedRun): boolean {
  const chosen = outages.filter(({ duration }) => duration !== undefined && idOf(duration) === idOf(decision));
  return chosen.some(({ atUs, end }) => end?.atUs === atUs + Number(value));
}

/** A switch may have removed the pin from the case. A dropped packet has no latency. */
function flightsHitBy({ decision }: Override, { case: { pins }, flights }: PlayedRun): readonly Flight[] {
  const id = idOf(decision);
  if (decision.about !== 'packet' || !pins.some((pin) => idOf(pin.decision) === id)) return [];
  const fate = decision.what === 'loss' ? 'dropped' : 'sent';
  return flights.filter(({ packet, fate: actual }) => {
    if (actual !== fate || packet.from !== decision.from || packet.to !== decision.to) return false;
    const own = { about: 'packet', ...packet, what: decision.what } as const;
    return idOf(own) === id || idOf(patternOf(own)) === id;
  });
}

/**
 * The chart of a run leaves out the faults of single packets. This adds each loss that has a switch, and each delay by
 * the user. Another pinned latency may be an ordinary one.
 */
export function packetBandsOf(effects: readonly EditEffect[], run: PlayedRun): readonly FaultBand[] {
  const about = (what: string) => (pin: Override) => pin.decision.about === 'packet' && pin.decision.what === what;
  const hitBy = (pins: readonly Override[]) => pins.flatMap((pin) => flightsHitBy(pin, run));
  const periodOf = (name: string, { packet, atUs }: Flight, endUs: number) => {
    return { name, node: `${packet.from} → ${packet.to}`, startUs: atUs, endUs };
  };
  const lost = hitBy(run.case.pins.filter(about('loss')));
  const delayed = hitBy(effects.filter((effect) => effect.kind === 'decision').filter(about('latency')));
  const periods = [
    ...lost.map((flight) => periodOf('packet-loss', flight, flight.atUs)),
    ...delayed.map((flight) => periodOf('packet-delay', flight, flight.endUs)),
  ];
  return faultBandsOf(periods, run.details.virtualUs);
}
