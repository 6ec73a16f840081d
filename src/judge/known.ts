/** Decides whether an entry in the scenario's `known` list waives a finding. That takes no run. */
import { isSameKey } from '../contract/finding-key.ts';
import { accepts, type KnownFinding } from '../scenario/known.ts';
import type { Finding, Waiver } from './verdict.ts';

/** An entry waives a finding with its key if all fault classes of one of its sets preceded the finding. */
export function knownWaiver(known: readonly KnownFinding[], { key, faults }: Finding): Waiver | null {
  const entry = known.findIndex((each) => isSameKey(each.finding, key) && accepts(each.faults, faults));
  return entry < 0 ? null : { by: 'known', entry };
}
