import { InputError } from '../../api/inputs.ts';
import { readLines } from '../../base/files/read.ts';
import { findContradiction, guaranteeValues, type StatedGuarantees } from '../../contract/index.ts';
import { type ExitCode, exitCodeOf } from '../../judge/exit-codes.ts';
import { checkSummary } from '../../report/check-summary.ts';
import { summaryText } from '../../report/text.ts';
import { type CheckOptions, type CheckResult, checkHistory, findMissingTime } from '../../run/logs/check.ts';
import { Recording } from '../../run/logs/recording.ts';
import { readHistory } from '../../scenario/values/history.ts';
import { readOrder } from '../../scenario/values/order.ts';
import { pickOne } from '../errors.ts';
import { defineCommand, jsonOption, type OptionValues, parseMs } from '../options.ts';
import { type Terminal, toolVersion } from '../terminal.ts';

const checkOptions = {
  delivery: { value: 'guarantee', help: 'exactly-once (default), at-least-once or at-most-once' },
  order: { value: 'claims', help: 'none, or some of total,per-sender,causal,real-time (default: all)' },
  uniform: {
    value: 'true|false',
    help: 'whether a message that a `stopped` node delivered must reach the others (default: true)',
  },
  to: { value: 'receivers', help: 'members (default), subscribed, connected (pub/sub) or one (a work queue)' },
  persisted: { value: 'true|false', help: 'whether messages survive restarts of servers (default: true)' },
  history: {
    value: 'extent',
    help: 'which messages a final read must return: all, none, the newest N (such as 100), or those up to an age (such as 1d)',
  },
  latency: {
    value: 'duration',
    help: 'the longest allowed time from sending to delivery; needs a single file whose lines have a `time` field',
  },
  healWithin: { value: 'duration', help: 'the time to recover from each fault (default: 3m)' },
  complete: { help: 'assume that the log records every broadcast, join and fault' },
  unfinished: { help: 'do not require delivery of messages that are in flight when the log begins or ends' },
  json: jsonOption,
} as const;

export const checkCommand = defineCommand({
  arguments: [{ syntax: '<file...>', help: 'JSON lines (tutti schema history); several files are one history' }],
  options: checkOptions,
  example: 'tutti check chat.jsonl',
  details: `Exit codes:
  0   passed
  1   failed
  2   wrong options, or a file that cannot be read
  3   inconclusive: nothing was delivered, or the log does not show whether a message was lost
  70  a bug in tutti`,
  action: checkAndPrint,
});

/** @throws InputError or FileError if a file cannot be read as a history. */
function checkFiles(files: readonly string[], options: CheckOptions, terminal: Terminal): CheckResult {
  const recording = new Recording();
  for (const file of files) {
    terminal.progress(`reading ${file}`);
    recording.read(file, readLines(file));
    if (recording.errors.length > 0) throw new InputError(recording.errors);
  }
  const missingTime = findMissingTime(recording, options);
  if (missingTime !== undefined) throw new InputError([missingTime]);
  terminal.progress('checking');
  return checkHistory(recording, options);
}

/** @throws InputError for an unknown value, or guarantees that contradict each other. */
function parseOptions(options: OptionValues<typeof checkOptions>): CheckOptions {
  const pick = <Word extends string>(key: keyof StatedGuarantees, words: readonly Word[]) =>
    options[key] === undefined ? undefined : pickOne(`--${key}`, options[key], words);
  const persisted = pick('persisted', ['true', 'false']);
  const history = options.history === undefined ? undefined : readHistory(options.history);
  if (history !== undefined && 'problem' in history) throw InputError.of('--history', history.problem);
  const uniform = pick('uniform', ['true', 'false']);
  const guarantees = {
    delivery: pick('delivery', guaranteeValues.delivery),
    order: options.order === undefined ? undefined : parseOrder(options.order),
    uniform: uniform && uniform === 'true',
    to: pick('to', guaranteeValues.to),
    persisted: persisted && persisted === 'true',
    history: history?.value,
  };
  const wrong = findContradiction(guarantees);
  if (wrong !== undefined) throw InputError.of(`--${wrong.key}`, wrong.reason, `remove --${wrong.key}`);
  return {
    guarantees,
    latencyMs: options.latency === undefined ? undefined : parseMs('--latency', options.latency),
    healWithinMs: options.healWithin === undefined ? undefined : parseMs('--heal-within', options.healWithin),
    isComplete: options.complete,
    isUnfinished: options.unfinished,
  };
}

function parseOrder(text: string): StatedGuarantees['order'] {
  const order = readOrder(text.includes(',') ? text.split(',').map((word) => word.trim()) : text);
  if ('problem' in order) throw InputError.of('--order', order.problem);
  return order.value;
}

function checkAndPrint(
  files: readonly string[],
  options: OptionValues<typeof checkOptions>,
  terminal: Terminal,
): ExitCode {
  const checked = checkFiles(files, parseOptions(options), terminal);
  const exitCode = exitCodeOf(checked);
  if (options.json) terminal.print(JSON.stringify({ toolVersion, exitCode, files, ...checked }, undefined, 2));
  else terminal.print(summaryText(checkSummary(checked, files), terminal.colors));
  return exitCode;
}
