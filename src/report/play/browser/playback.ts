/**
 * Advances the playback cursor in wall time. Network latencies differ by orders of magnitude between scenarios, so the
 * playback speed is scaled to the median latency.
 */
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import type { Scene } from '../scene.ts';
import type { Playhead } from './frame.ts';

export interface Playback {
  readonly cursor: Playhead;
  /** The end time of the longest run. */
  readonly endUs: number;
  readonly isPlaying: boolean;
  readonly speed: number;
  setSpeed(speed: number): void;
  toggle(): void;
  /** Moves the cursor, and pauses the playback. */
  seek(cursor: Playhead): void;
}

export const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

/** The wall time that a packet with the median latency takes to cross the picture. */
const flightMs = 500;
/** Playback speeds up by this factor while only heartbeat packets are in flight. */
const idleFactor = 4;
/** The maximum total wall time for playing idle periods, during the fault-injection phase and during the recovery. */
const maxIdleMs = { chaos: 15_000, recovery: 3_000 };
/**
 * Caps the time of one animation frame. A hidden tab gets no frames, and must not jump ahead when it is shown again.
 */
const maxFrameMs = 100;

export function usePlayback(scenes: readonly Scene[], isBusy: boolean): Playback {
  const [chosen, setCursor] = useState<Playhead>();
  const [isPlaying, setPlaying] = useState(false);
  const [speed, setSpeed] = useState(1);
  const [first] = scenes;
  const latencyUs = useMemo(() => medianLatencyUs(first), [first]);
  const cursor = chosen ?? { atUs: startUsOf(first) };
  const endUs = Math.max(0, ...scenes.map((scene) => scene.endUs));
  useLayoutEffect(() => {
    if (!isPlaying || isBusy) return undefined;
    const startMs = performance.now();
    const request = requestAnimationFrame(() => {
      const elapsedMs = speed * Math.min(maxFrameMs, performance.now() - startMs);
      const atUs = Math.min(endUs, advance(scenes, cursor.atUs, elapsedMs, latencyUs));
      setCursor({ atUs });
      if (atUs === endUs) setPlaying(false);
    });
    return () => cancelAnimationFrame(request);
  });
  return {
    cursor,
    endUs,
    isPlaying,
    speed,
    setSpeed,
    toggle() {
      if (cursor.atUs >= endUs) setCursor({ atUs: 0 });
      setPlaying(!isPlaying);
    },
    seek(next) {
      setPlaying(false);
      setCursor(next);
    },
  };
}

function advance(scenes: readonly Scene[], fromUs: number, elapsedMs: number, latencyUs: number): number {
  const advanceUs = (elapsedMs * latencyUs) / flightMs;
  const idleEndsUs = scenes.map(({ flights, healUs }) => {
    const next = flights.find(({ isHeartbeat, endUs }) => !isHeartbeat && endUs > fromUs);
    return Math.min(next?.atUs ?? Number.POSITIVE_INFINITY, fromUs < healUs ? healUs : Number.POSITIVE_INFINITY);
  });
  const minUsPerMs = scenes.map(({ healUs, endUs }) =>
    fromUs < healUs ? healUs / maxIdleMs.chaos : (endUs - healUs) / maxIdleMs.recovery,
  );
  const idleAdvanceUs = Math.max(advanceUs * idleFactor, elapsedMs * Math.max(...minUsPerMs));
  return Math.ceil(Math.max(fromUs + advanceUs, Math.min(fromUs + idleAdvanceUs, ...idleEndsUs)));
}

export function medianLatencyUs(scene: Scene | undefined): number {
  const latenciesUs = scene?.flights.map(({ atUs, endUs }) => endUs - atUs).sort((a, b) => a - b) ?? [];
  return latenciesUs[latenciesUs.length >> 1] || 1_000;
}

/** The page opens with the first message in flight. */
function startUsOf(scene: Scene | undefined): number {
  const flight = scene?.flights.find(({ messageIds }) => messageIds.length > 0);
  return flight === undefined ? 0 : Math.floor((flight.atUs + flight.endUs) / 2);
}
