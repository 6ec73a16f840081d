/** The tiles and the chart of a recorded log, for `tutti check`. */
import { seriesOfLog } from '../../run/counters/log-series.ts';
import type { CheckOptions, CheckResult } from '../../run/logs/check.ts';
import type { Recording } from '../../run/logs/recording.ts';
import { tilesOfLog } from '../tiles.ts';
import type { Overview } from './overview.ts';

/** Merges the files of `recording`, so all other uses of it must come first. */
export function overviewOfLog(recording: Recording, options: CheckOptions, checked: CheckResult): Overview {
  const tiles = tilesOfLog(checked);
  const withoutChart = (reason: string) => ({ tiles, chart: undefined, note: `There is no chart, because ${reason}.` });
  if (recording.length === 0) return withoutChart('the log has no events');
  const untimed = recording.files.find(({ start, end }) => start < end && !recording.isTimed(start));
  if (untimed !== undefined) return withoutChart(`the lines of ${untimed.name} have no \`time\``);
  const fileCount = recording.files.length;
  recording.mergeFiles();
  const series = seriesOfLog(recording, options);
  if (series.latency.points.length === 0 && checked.deliveries > 0)
    return withoutChart("no delivery has a later time than its message's `broadcast` line");
  const note = `The chart assumes that the clocks of the ${fileCount} files agree, and leaves out a message that seems to arrive before it was sent. The verdict does not depend on the clocks.`;
  const chart = { ...series, deadlineUs: checked.deadlineUs, percentiles: checked.counts.percentiles };
  return { tiles, chart, note: fileCount > 1 ? note : undefined };
}
