/**
 * A failure replays with the scenario that it stores, so a fix in the scenario file has no effect on it. This finds
 * such changes. Only failures of programs name the folder of their scenario.
 */
import { isDeepStrictEqual } from 'node:util';
import { scenariosIn } from '../harness/scenarios-in.ts';
import { seedOf } from '../simulator/random/index.ts';
import { asFound, type Failure } from './failure.ts';

export interface ChangedScenario {
  readonly file: string;
  /** The top-level keys that differ. */
  readonly sections: readonly string[];
  /** The seed that found the failure, if one did. */
  readonly seed: string | undefined;
}

/** These describe the system and its claims. `chaos` adds to the other sections, so those differ for each seed. */
const comparedSections = ['compose', 'programs', 'guarantees', 'deadlines', 'heal'];

/** `folder` is that of the programs. Undefined if it has no scenario of the failure's name, or an unchanged one. */
export function changedScenarioOf(failure: Failure, folder: string | undefined): ChangedScenario | undefined {
  if (folder === undefined) return undefined;
  const { scenario: stored, schedule } = asFound(failure);
  const candidates = scenariosIn(folder)
    .filter(({ data }) => data.name === stored.name)
    .map(({ file, data }) => {
      const sections = comparedSections.filter((key) => !isDeepStrictEqual(data[key], stored[key]));
      return { file, sections, seed: seedOf(schedule) };
    });
  return candidates.every(({ sections }) => sections.length > 0) ? candidates[0] : undefined;
}
