/** Reads the scenario files in a project folder, for the replay of a failure file. */
import { join, resolve } from 'node:path';
import { unlessFileError } from '../../base/files/file-error.ts';
import { readFolder, readText } from '../../base/files/read.ts';
import { knownNamesOf } from '../../run/index.ts';
import type { ComposeRequest } from '../../scenario/compose/merge.ts';
import { type ParsedScenario, parseScenario } from '../../scenario/index.ts';
import { readCompose } from './compose.ts';

/**
 * Parses all scenario files in the folder. Invalid or unreadable files are skipped, because a replay works without
 * them.
 */
export function scenariosIn(folder: string): readonly (ParsedScenario & { readonly file: string })[] {
  return orNothing(() => readFolder(folder))
    .filter((entry) => /\.ya?ml$/.test(entry.name) && (entry.isFile() || entry.isSymbolicLink()))
    .map(({ name }) => join(folder, name))
    .flatMap((file) =>
      orNothing(() => {
        const options = {
          absolutePath: resolve(file),
          readCompose: (request: ComposeRequest) => readCompose(request, folder),
        };
        const parsed = parseScenario(readText(file), file, knownNamesOf([]), options);
        return 'errors' in parsed ? [] : [{ ...parsed, file }];
      }),
    );
}

function orNothing<Item>(read: () => readonly Item[]): readonly Item[] {
  return unlessFileError(read) ?? [];
}
