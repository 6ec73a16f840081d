/** Decides whether an entry in the scenario's `known` list waives a finding. That takes no run. */
import type { KnownFinding } from '../scenario/known.ts';
import { covers } from './entry.ts';
import type { Finding, Waiver } from './verdict.ts';

export function knownWaiver(known: readonly KnownFinding[], finding: Finding): Waiver | null {
  const entry = known.findIndex((each) => covers(each, finding));
  return entry < 0 ? null : { by: 'known', entry };
}
