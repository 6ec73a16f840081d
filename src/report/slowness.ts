/**
 * Explains why runs of programs are slow: timers that cause most of the events, and the CPU time of tutti and of each
 * program.
 */
import type { RunUsage } from '../run/index.ts';
import type { Counters } from '../search/totals/counters.ts';
import { formatCount, pluralize, shortDuration } from './format.ts';

const slowRunMs = 5_000;

/** A program's timers are not reported if they cause fewer events in total, because those cost less than a second. */
const minTimerEvents = 10_000;

const maxPrograms = 3;

export function slowestRunLines({ runs, measured: { slowest } }: Counters): string[] {
  return slowest === null ? [] : slownessLines(slowest, runs === 1 ? 'the run' : 'the slowest run');
}

/** Returns at most two lines: one about the run's timers, and one about its wall time. */
export function slownessLines(run: RunUsage, subject = 'the run'): string[] {
  return [timerLine(run), wallTimeLine(run, subject)].filter((line) => line !== undefined);
}

function timerLine({ usage, events }: RunUsage): string | undefined {
  const programs = usage?.programs ?? [];
  if (programs.reduce((sum, { timers }) => sum + timers.events, 0) <= events / 2) return undefined;
  const [busiest] = programs.toSorted((one, other) => other.timers.events - one.timers.events);
  if (busiest === undefined || busiest.timers.events < minTimerEvents) return undefined;
  const { program, timers } = busiest;
  const share = `${percent(timers.events, events)} of a run's ${formatCount(events)} events`;
  return `timers of ${program} cause ${share}${timers.place === undefined ? '' : `; the busiest is set at ${timers.place}`}`;
}

function wallTimeLine({ usage, wallMs }: RunUsage, subject: string): string | undefined {
  if (usage === undefined || wallMs < slowRunMs) return undefined;
  const { simulatorMs, programs } = usage;
  const measured = programs.filter(({ cpuMs }) => cpuMs > 0);
  const times = measured
    .sort((one, other) => other.cpuMs - one.cpuMs)
    .slice(0, maxPrograms)
    .map(({ program, cpuMs }) => `${program} ${seconds(cpuMs)}`);
  const bootCount = programs.reduce((sum, { boots }) => sum + boots.count, 0);
  const bootMs = programs.reduce((sum, { boots }) => sum + boots.wallMs, 0);
  const duration = shortDuration(Math.round(wallMs / 1_000) * 1_000_000);
  return (
    `${subject} took ${duration} of wall time: ` +
    `${percent(bootMs, wallMs)} in ${pluralize(bootCount, 'boot')}; ` +
    `CPU time: ${[`tutti ${seconds(simulatorMs)}`, ...times].join(', ')}`
  );
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)}s`;
}

function percent(part: number, whole: number): string {
  return `${Math.floor((100 * part) / whole)}%`;
}
