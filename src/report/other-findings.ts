/** The findings of a replay beside the recorded one: which are new, known or old, and what tutti cannot tell. */
import type { Replay } from '../failures/replay.ts';
import { hasBaseline, signaturesShownBefore } from '../failures/variations.ts';
import { countOfOther, hasSignature } from '../judge/index.ts';
import { commandLine } from './command.ts';

type Status = 'known' | 'not known' | 'as before' | 'more often' | 'new' | 'new or old';

/** One line for each signature, and then advice. */
export function otherFindingLines(replay: Replay, file: string): string[] {
  const signatures = new Set(replay.findings.map(({ signature }) => signature));
  signatures.delete(replay.failure.violation.signature);
  const others = [...signatures].map((signature) => ({ signature, status: statusOf(signature, replay) }));
  const lines = others.map(({ signature, status }) => `${status}: ${signature}${countsOf(signature, replay)}`);
  // The recorded bug is the one to fix first.
  if (!replay.isOtherFinding) return lines;
  const statuses = new Set(others.map(({ status }) => status));
  const noBaseline = [
    'tutti cannot tell if the old code had that finding: not all variations have run with that code',
    `to record them, restore the old code and run ${commandLine({ command: 'shrink', file })}; then replay its result`,
  ];
  const hasUnknown = others.some(({ status }) => status !== 'known');
  return [
    ...lines,
    ...(statuses.has('new or old') ? noBaseline : []),
    ...(hasUnknown ? ['a regression allows only known findings: fix the others, or `tutti accept` their files'] : []),
  ];
}

function statusOf(signature: string, { findings, failure, result }: Replay): Status {
  const waivers = findings.filter((finding) => finding.signature === signature).map(({ waiver }) => waiver?.by);
  if (waivers.every((by) => by === 'known')) return 'known';
  if (failure.expect === 'held') return 'not known';
  if (!waivers.includes(undefined)) return 'as before';
  if (signaturesShownBefore(failure).includes(signature)) return 'more often';
  // The old code has always made the recorded run.
  return hasSignature(result, signature) || hasBaseline(failure) ? 'new' : 'new or old';
}

function countsOf(signature: string, { result, variations: now, failure: { variations: before } }: Replay): string {
  if (now === undefined) return '';
  const isOnlyHarder = countOfOther(now, signature) === 0 && !hasSignature(result, signature);
  if (isOnlyHarder) return ' (in a harder variation)';
  const ofNow = `${countOfOther(now, signature)} of ${now.tried}`;
  if (before === undefined) return ` (in ${ofNow} variations)`;
  return ` (in ${countOfOther(before, signature)} of ${before.tried} variations before, ${ofNow} now)`;
}
