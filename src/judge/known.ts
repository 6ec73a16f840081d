/** Decides whether a line of the scenario's `known` list waives a finding. That takes no run. */
import type { KnownFinding, KnownScope } from '../scenario/known.ts';
import { covers, isInScope } from './entry.ts';
import type { Finding, ScopeFacts, Waiver } from './verdict.ts';

export type ScopedFinding = Pick<Finding, 'key' | 'faults'> & ScopeFacts;

/** The one rule of `known`. */
export function accepts(line: KnownFinding, finding: ScopedFinding): boolean {
  return covers(line, finding) && isInScope(line, finding);
}

/** Of the lines that accept the finding and are `usable`, chooses the first with the narrowest scope. */
export function knownWaiver(
  known: readonly KnownFinding[],
  finding: ScopedFinding,
  isUsable: (line: KnownFinding) => boolean = () => true,
): Waiver | null {
  const lines = known.filter((each) => accepts(each, finding) && isUsable(each));
  const line = lines.find((one) => !lines.some((other) => isWithinScope(other, one) && !isWithinScope(one, other)));
  if (line === undefined) return null;
  const { at, served } = line;
  const scope = { ...(at && { at }), ...(served && { served }) };
  return { by: 'known', entry: known.indexOf(line), ...((at || served) && { scope }) };
}

/** Whether each finding in the scope `inner` is in `outer` too. */
export function isWithinScope(inner: KnownScope, { at, served }: KnownScope): boolean {
  if (served !== undefined && served !== inner.served) return false;
  return at === undefined || inner.at?.every((group) => at.includes(group)) === true;
}

/** The scope that `tutti accept` writes for these findings. A part is missing if no value would include them all. */
export function knownScopeOf(findings: readonly ScopeFacts[]): KnownScope {
  const hasHits = findings.every(({ hits = [] }) => hits.length > 0);
  const at = [...new Set(findings.flatMap(({ hits = [] }) => hits.flat()))].sort();
  const [served, ...others] = new Set(findings.map((finding) => finding.served));
  return { ...(hasHits && { at }), ...(served !== undefined && others.length === 0 && { served }) };
}
