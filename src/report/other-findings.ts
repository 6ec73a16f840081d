/**
 * Lists the findings of a replay other than the recorded one, and says whether each is new, known, or occurred before.
 */
import { describeKeyUnder } from '../checker/index.ts';
import { type FindingKey, includesKey, isSameKey } from '../contract/finding-key.ts';
import type { Replay } from '../failures/replay.ts';
import { hasBaseline, keysShownBefore } from '../failures/variations.ts';
import { countOfOther, hasKey, otherKeysOf } from '../judge/index.ts';
import { commandLine } from './command.ts';

type Status = 'known' | 'not known' | 'as before' | 'more often' | 'new' | 'new or old';

/** Returns one line for each finding key, followed by advice. */
export function otherFindingLines(replay: Replay, file: string): string[] {
  const keys = otherKeysOf(replay, replay.failure.violation.key);
  const others = keys.map((key) => ({ key, status: statusOf(key, replay) }));
  const lines = others.map(
    ({ key, status }) => `${status}: ${describeKeyUnder(replay.result.guarantees.to, key)}${countsOf(key, replay)}`,
  );
  // Give no advice on other findings while the recorded bug remains, because that bug should be fixed first.
  if (!replay.isOtherFinding) return lines;
  const statuses = new Set(others.map(({ status }) => status));
  const noBaseline = [
    'tutti cannot tell if the old code had the finding marked "new or old": not all timing variations were run with that code',
    `to find out, restore the old code and run ${commandLine({ command: 'shrink', file })}; then replay the new failure file with your fix`,
  ];
  const hasUnknown = others.some(({ status }) => status !== 'known');
  return [
    ...lines,
    ...(statuses.has('new or old') ? noBaseline : []),
    ...(hasUnknown
      ? ['a regression test allows only known findings: fix the others, or `tutti accept` their failure files']
      : []),
  ];
}

function statusOf(key: FindingKey, { findings, failure, result }: Replay): Status {
  const waivers = findings.filter((finding) => isSameKey(finding.key, key)).map(({ waiver }) => waiver?.by);
  if (waivers.every((by) => by === 'known')) return 'known';
  if (failure.expect === 'passed') return 'not known';
  if (!waivers.includes(undefined)) return 'as before';
  if (includesKey(keysShownBefore(failure), key)) return 'more often';
  // The failure file always lists what the recorded run found with the old code. So another finding in that run is new.
  // A finding in a rerun with other timing is known to be new only if those reruns were recorded too.
  return hasKey(result, key) || hasBaseline(failure) ? 'new' : 'new or old';
}

function countsOf(key: FindingKey, { result, variations: now, failure: { variations: before } }: Replay): string {
  if (now === undefined) return '';
  const isOnlyHarder = countOfOther(now, key) === 0 && !hasKey(result, key);
  if (isOnlyHarder) return ' (in a harder variation)';
  const ofNow = `${countOfOther(now, key)} of ${now.tried}`;
  if (before === undefined) return ` (in ${ofNow} variations)`;
  return ` (in ${countOfOther(before, key)} of ${before.tried} variations before, ${ofNow} now)`;
}
