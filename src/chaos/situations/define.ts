/** The record that defines a kind of situation. Its entries in the plan, and its row in the table, follow from it. */
import type { FaultClass } from '../../scenario/index.ts';
import type { Parameters } from '../parameters.ts';
import type { Script } from '../script.ts';
import type { Subject, System } from './system.ts';

interface Traits {
  /** Read with spaces, it is the row of the table. */
  readonly name: string;
  /** The scenario's `chaos` must allow each of these. */
  readonly classes: readonly FaultClass[];
  /** It comes at the end of the plan. */
  readonly isExtreme?: true;
  /** It changes the system for good, so no other situation follows or overlaps it. */
  readonly endsRun?: true;
  /** It tries sizes that the service need not take. */
  readonly triesSizes?: true;
  /** All `users` take part, so it shares a run only with its like. Other situations have one client per copy. */
  readonly hasCrowd?: true;
  /** It needs these rooms, and so a run of its own. */
  readonly rooms?: readonly string[];
}

export interface Situation extends Omit<Subject, 'label'> {
  readonly name: string;
  readonly kind: Traits;
  write(script: Script, parameters: Parameters): void;
}

export interface SituationKind extends Traits {
  situationsOf(system: System): readonly Situation[];
}

export function defineSituation<Own extends Subject>(
  definition: Traits & {
    /** Empty if the situation does not apply. */
    subjects(system: System): readonly Own[];
    script(script: Script, subject: NoInfer<Own>, parameters: Parameters, system: System): void;
  },
): SituationKind {
  const { subjects, script: write, ...kind } = definition;
  const situationsOf = (system: System) =>
    subjects(system).map(
      (subject): Situation => ({
        name: subject.label === '' ? kind.name : `${kind.name}/${subject.label}`,
        kind,
        program: subject.program,
        isRepeat: subject.isRepeat ?? false,
        write: (script, parameters) => write(script, subject, parameters, system),
      }),
    );
  return { ...kind, situationsOf };
}

export function wholeSystemIf(applies: boolean): readonly Subject[] {
  return applies ? [{ label: '' }] : [];
}

export function wholeSystem(): readonly Subject[] {
  return wholeSystemIf(true);
}
