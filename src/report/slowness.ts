/** Says why runs of programs are slow: a timer that makes most events, and the share of each program in the real time. */
import type { RunUsage } from '../run/index.ts';
import { formatCount, pluralize, shortDuration } from './format.ts';

const slowRunMs = 5_000;

/** Fewer events take less than a second. */
const minTimerEvents = 10_000;

const maxPrograms = 3;

/** At most two lines. Of several runs, they describe the slowest, and the one with the most timer events. */
export function slownessLines(runs: readonly RunUsage[]): string[] {
  return [timerLine(runs), realTimeLine(runs)].filter((line) => line !== undefined);
}

function timerLine(runs: readonly RunUsage[]): string | undefined {
  const [busiest] = runs
    .filter(({ usage, events }) => usage.reduce((sum, { timers }) => sum + timers.events, 0) > events / 2)
    .flatMap(({ usage, events }) => usage.map(({ program, timers }) => ({ program, timers, events })))
    .sort((one, other) => other.timers.events - one.timers.events);
  if (busiest === undefined || busiest.timers.events < minTimerEvents) return undefined;
  const { program, timers, events } = busiest;
  const share = `${percent(timers.events, events)} of a run's ${formatCount(events)} events`;
  return `timers of ${program} make ${share}${timers.place === undefined ? '' : `; the busiest is set at ${timers.place}`}`;
}

function realTimeLine(runs: readonly RunUsage[]): string | undefined {
  const [slowest] = runs.filter(({ usage }) => usage.length > 0).sort((one, other) => other.wallMs - one.wallMs);
  if (slowest === undefined || slowest.wallMs < slowRunMs) return undefined;
  const shares = slowest.usage
    .toSorted((one, other) => other.wallMs - one.wallMs)
    .slice(0, maxPrograms)
    .map(({ program, wallMs, boots }) => {
      const booting = `${percent(boots.wallMs, slowest.wallMs)} in ${pluralize(boots.count, 'boot')}`;
      return `${program} ${percent(wallMs, slowest.wallMs)} (${booting})`;
    });
  const duration = shortDuration(Math.round(slowest.wallMs / 1_000) * 1_000_000);
  return `${runs.length === 1 ? 'the run' : 'the slowest run'} took ${duration} of real time: ${shares.join(', ')}`;
}

function percent(part: number, whole: number): string {
  return `${Math.floor((100 * part) / whole)}%`;
}
