/** Lists the findings of `tutti replay` or `tutti keep` other than the recorded one. */
import { describeKeyUnder } from '../checker/index.ts';
import { distinctKeys, includesKey } from '../contract/finding-key.ts';
import { hasKey, isUnwaived, type Judgement, otherKeysOf } from '../judge/index.ts';
import type { Replay } from '../search/failures/replay.ts';

/** Returns one line for each finding key, followed by advice. */
export function otherFindingLines(judgement: Judgement, { failure, result }: Replay): string[] {
  const { violation, otherKeys = [], found } = failure;
  const recordedKeys = [...otherKeys, ...(found?.otherKeys ?? [])];
  const failingKeys = distinctKeys(judgement.findings.filter(isUnwaived));
  const lines = otherKeysOf(judgement, violation.key).map((key) => {
    const title = describeKeyUnder(result.guarantees.to, key);
    if (!includesKey(failingKeys, key)) return `known: ${title}`;
    return `not known: ${title} (${includesKey(recordedKeys, key) ? 'also' : 'not'} in the recorded run)`;
  });
  // Give no advice on other findings while the recorded bug remains, because that bug should be fixed first.
  if (judgement.verdict !== 'failed' || hasKey(judgement, violation.key)) return lines;
  return [
    ...lines,
    'a fix passes only if `known` covers all other findings, because a bad fix can turn one symptom into another',
    'fix them too, or `tutti accept` their failure files, which `tutti explore` writes',
  ];
}
