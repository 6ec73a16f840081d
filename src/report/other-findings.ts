/** Lists the findings of `tutti replay` or `tutti keep` other than the recorded one. */

import { groupBy } from '../base/lists.ts';
import { includesKey, isSameKey } from '../contract/finding-key.ts';
import { covers, isUnwaived, type Judgement, nameOfEntry, occursIn } from '../judge/index.ts';
import type { Replay } from '../search/failures/replay.ts';

/** Returns one line for each entry, followed by advice. */
export function otherFindingLines(judgement: Judgement, { failure }: Replay): string[] {
  const { violation, otherKeys = [], found } = failure;
  const recordedKeys = [...otherKeys, ...(found?.otherKeys ?? [])];
  const hasRecorded = occursIn(judgement, violation);
  const others = judgement.findings
    .filter((finding) => !covers(violation, finding) && !finding.causedBy?.isCertain)
    .filter(({ causedBy }) => !hasRecorded || !isSameKey(causedBy?.key, violation.key));
  const lines = groupBy(others, nameOfEntry).map(([finding]) => {
    const name = nameOfEntry(finding);
    if (!isUnwaived(finding)) return `known: ${name}`;
    if (isSameKey(finding.key, violation.key)) return `${name} (the recorded finding has other fault classes)`;
    return `not known: ${name} (${includesKey(recordedKeys, finding.key) ? 'also' : 'not'} in the recorded run)`;
  });
  // Give no advice on other findings while the recorded bug remains, because that bug should be fixed first.
  if (judgement.verdict !== 'failed' || hasRecorded) return lines;
  return [
    ...lines,
    'a fix passes only if `known` covers all other findings, because a bad fix can turn one symptom into another',
    'fix them too, or `tutti accept` their failure files, which `tutti explore` writes',
  ];
}
