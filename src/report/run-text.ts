/** Formats single runs for the API and for tests, and the names of runs for all reports. */

import { type Finding, isUnwaived, type Judgement } from '../judge/index.ts';
import type { RunResult } from '../run/index.ts';
import { type Colors, colorsAt } from './format.ts';
import { findingTexts } from './verdict.ts';

export function waivedLines({ findings }: Judgement, colors: Colors): string[] {
  return findingTexts(findings.filter(isWaivedCause)).map((text) => colors.faint(`   ${text}`));
}

/** The protocol, and its mutant if there is one: `rooms`, `rooms+ack-before-sync`. */
export function protocolLabel({
  protocol,
  mutant,
}: {
  readonly protocol: string;
  readonly mutant: string | null;
}): string {
  return mutant === null ? protocol : `${protocol}+${mutant}`;
}

/** Scenario, protocol and seed, for a headline. Programs show no protocol, and a shrunk failure has no seed. */
export function runTitle(
  run: Pick<RunResult, 'scenario' | 'protocol' | 'mutant'> & { readonly seed?: string | undefined },
  colors: Colors = noColors,
): string {
  // The seed `defaults` means that the run has no seed.
  const { scenario, protocol, seed = 'defaults' } = run;
  return [
    colors.strong(scenario),
    ...(protocol === 'programs' ? [] : [protocolLabel(run)]),
    ...(seed === 'defaults' ? [] : [`seed ${seed}`]),
  ].join('  ');
}

const noColors = colorsAt(0);

function isWaivedCause(finding: Finding): boolean {
  return !isUnwaived(finding) && finding.causedBy === undefined;
}
