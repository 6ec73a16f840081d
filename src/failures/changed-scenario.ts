/**
 * A failure replays with the scenario that it stores, so a fix in the scenario file has no effect on it. This finds
 * such changes. Only failures of programs name the folder of their scenario.
 */
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { knownNamesOf } from '../run/index.ts';
import { FileError } from '../scenario/files/file-error.ts';
import { readFolder, readText } from '../scenario/files/read.ts';
import { parseScenario } from '../scenario/index.ts';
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
const comparedSections = ['programs', 'guarantees', 'deadlines', 'heal'];

/** `folder` is that of the programs. Undefined if it has no scenario of the failure's name, or an unchanged one. */
export function changedScenarioOf(failure: Failure, folder: string | undefined): ChangedScenario | undefined {
  if (folder === undefined) return undefined;
  const { scenario: stored, schedule } = asFound(failure);
  const candidates = orNothing(() => readFolder(folder))
    .filter((entry) => /\.ya?ml$/.test(entry.name) && (entry.isFile() || entry.isSymbolicLink()))
    .map(({ name }) => join(folder, name))
    .flatMap((file) =>
      orNothing(() => {
        const parsed = parseScenario(readText(file), file, knownNamesOf([]), { absolutePath: resolve(file) });
        if ('errors' in parsed || parsed.data.name !== stored.name) return [];
        const sections = comparedSections.filter((key) => !isDeepStrictEqual(parsed.data[key], stored[key]));
        return [{ file, sections, seed: seedOf(schedule) }];
      }),
    );
  return candidates.every(({ sections }) => sections.length > 0) ? candidates[0] : undefined;
}

/** A replay needs no scenario file, so one that cannot be read is no error. */
function orNothing<Item>(read: () => readonly Item[]): readonly Item[] {
  try {
    return read();
  } catch (error) {
    if (error instanceof FileError) return [];
    throw error;
  }
}
