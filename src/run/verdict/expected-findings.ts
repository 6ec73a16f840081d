/**
 * Compares the findings of a run with a scenario's `expect`. That names kinds of findings, such as `lost`, and the
 * properties that they violate, such as `persisted`.
 */
import type { Violation } from '../../contract/index.ts';
import type { Expectation } from '../../scenario/index.ts';
import type { RunResult } from '../result.ts';

type NamedFinding = Pick<Violation, 'kind' | 'property' | 'consequences'>;
type RunFindings = Pick<RunResult, 'violations'> & Partial<Pick<RunResult, 'undecidedCheck'>>;

/** If a run got stuck before a rule (`undecidedCheck`) could be checked, that is a finding of the rule's property. */
export function findingsOf({ violations, undecidedCheck }: RunFindings): readonly NamedFinding[] {
  if (violations.length > 0 || undecidedCheck == null) return violations;
  return [{ kind: 'stuck', property: undecidedCheck.property }];
}

/** Each finding must be expected itself, so that one known bug hides no other. */
export function unexpectedFindings(expect: Expectation, run: RunFindings): readonly NamedFinding[] {
  const names: readonly (string | undefined)[] = expect.kind === 'violated' ? expect.names : [expect.kind];
  return findingsOf(run).filter(({ kind, property }) => !names.includes(kind) && !names.includes(property));
}

/**
 * Whether the run shows this kind of finding, or violates this property: directly, or as a consequence of a finding.
 */
export function showsFinding(run: RunFindings, name: string): boolean {
  return findingsOf(run).some(({ kind, property, consequences = [] }) =>
    [kind, property, ...consequences].includes(name),
  );
}

/** The word that `expect` needs for this finding. */
export function nameOfFinding({ kind, property }: NamedFinding): string {
  return kind ?? property;
}
