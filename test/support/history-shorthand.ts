/** Recorded histories in short: `a broadcast m1`, `b delivered m1`, `m1 acknowledged`, `b joined`; `m1=text` has a body. */
import { type CheckOptions, type CheckResult, checkHistory } from '../../src/run/logs/check.ts';
import { Recording } from '../../src/run/logs/recording.ts';

/** The line of a log. `in ROOM` may stand at the end. */
export function logLine(event: string): string {
  const [short = '', room] = event.trim().split(' in ');
  const words = short.split(' ');
  const isOutcome = /^(acknowledged|rejected|unknown)$/.test(words[1] ?? '');
  const [node, kind, id] = isOutcome ? [undefined, words[1], words[0]] : words;
  const [message, body] = id?.split('=') ?? [];
  return JSON.stringify({ event: kind, node, message, room, body });
}

/** Judges one text for each file, with an event on each line. */
export function checkLogs(texts: readonly string[], options: CheckOptions = {}): CheckResult {
  const recording = new Recording();
  for (const [index, text] of texts.entries()) {
    const lines = text.trim() === '' ? [] : text.trim().split('\n');
    recording.read(`${index + 1}.jsonl`, lines.map(logLine));
  }
  if (recording.errors.length > 0) throw new Error(recording.errors.map(({ message }) => message).join('; '));
  return checkHistory(recording, options);
}
