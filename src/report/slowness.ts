/**
 * Explains why runs of programs are slow: timers that cause most of the events, and the CPU time of tutti and of each
 * program.
 */
import type { RunUsage } from '../run/index.ts';
import { formatCount, pluralize, shortDuration } from './format.ts';

const slowRunMs = 5_000;

/** A program's timers are not reported if they cause fewer events in total, because those cost less than a second. */
const minTimerEvents = 10_000;

const maxPrograms = 3;

/** Returns at most two lines: one about the run with the most timer events, and one about the slowest run. */
export function slownessLines(runs: readonly RunUsage[]): string[] {
  return [timerLine(runs), wallTimeLine(runs)].filter((line) => line !== undefined);
}

function timerLine(runs: readonly RunUsage[]): string | undefined {
  const [busiest] = runs
    .map(({ usage, events }) => ({ programs: usage?.programs ?? [], events }))
    .filter(({ programs, events }) => programs.reduce((sum, { timers }) => sum + timers.events, 0) > events / 2)
    .flatMap(({ programs, events }) => programs.map(({ program, timers }) => ({ program, timers, events })))
    .sort((one, other) => other.timers.events - one.timers.events);
  if (busiest === undefined || busiest.timers.events < minTimerEvents) return undefined;
  const { program, timers, events } = busiest;
  const share = `${percent(timers.events, events)} of a run's ${formatCount(events)} events`;
  return `timers of ${program} cause ${share}${timers.place === undefined ? '' : `; the busiest is set at ${timers.place}`}`;
}

function wallTimeLine(runs: readonly RunUsage[]): string | undefined {
  const [slowest] = runs.filter(({ usage }) => usage !== undefined).sort((one, other) => other.wallMs - one.wallMs);
  if (slowest?.usage === undefined || slowest.wallMs < slowRunMs) return undefined;
  const { simulatorMs, programs } = slowest.usage;
  const measured = programs.filter(({ cpuMs }) => cpuMs > 0);
  const times = measured
    .sort((one, other) => other.cpuMs - one.cpuMs)
    .slice(0, maxPrograms)
    .map(({ program, cpuMs }) => `${program} ${seconds(cpuMs)}`);
  const bootCount = programs.reduce((sum, { boots }) => sum + boots.count, 0);
  const bootMs = programs.reduce((sum, { boots }) => sum + boots.wallMs, 0);
  const duration = shortDuration(Math.round(slowest.wallMs / 1_000) * 1_000_000);
  return (
    `${runs.length === 1 ? 'the run' : 'the slowest run'} took ${duration} of wall time: ` +
    `${percent(bootMs, slowest.wallMs)} in ${pluralize(bootCount, 'boot')}; ` +
    `CPU time: ${[`tutti ${seconds(simulatorMs)}`, ...times].join(', ')}`
  );
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)}s`;
}

function percent(part: number, whole: number): string {
  return `${Math.floor((100 * part) / whole)}%`;
}
