/** Recorded logs on one line: `0 a broadcast m1; 10 b delivered m1`. The time is optional, and `|` separates files. */
import { expect } from 'vitest';
import { type CheckOptions, type CheckResult, checkHistory } from '../../src/run/logs/check.ts';
import { Recording } from '../../src/run/logs/recording.ts';
import { logLine } from './history-shorthand.ts';

/** An event is in the shorthand of `logLine`, or JSON. */
export function linesOf(events: string): string[] {
  return events.split(';').map((event) => {
    const [, time, rest = ''] = /^\s*(?:([\d.]+) )?(.*?)\s*$/.exec(event) ?? [];
    return JSON.stringify({ ...JSON.parse(rest.startsWith('{') ? rest : logLine(rest)), time: time && Number(time) });
  });
}

export function sortedRecording(...files: readonly (readonly string[])[]): Recording {
  const recording = new Recording();
  for (const [index, lines] of files.entries()) recording.read(`${index + 1}.jsonl`, lines);
  expect(recording.errors).toEqual([]);
  recording.sortByTime();
  return recording;
}

export function checkTimed(log: string, options: CheckOptions = {}): CheckResult {
  return checkHistory(sortedRecording(...log.split('|').map(linesOf)), options);
}
