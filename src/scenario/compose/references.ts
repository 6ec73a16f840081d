/** Lists the other compose files that a compose file names. The output of `docker compose config` does not show them. */

import { isMapping, sortedEntries } from '../values/fields.ts';
import { parsedOrNothing, valueOfKey } from './origin.ts';

/** The paths are relative to the file that names them. */
export interface Reference {
  readonly file: string;
  readonly projectFolder: string | undefined;
  readonly envFiles: readonly string[];
}

export function referencesIn(text: string): readonly Reference[] {
  const document = parsedOrNothing(text);
  const services = valueOfKey(document, 'services');
  const bases = sortedEntries(isMapping(services) ? { ...services } : {}).map(([, service]) =>
    valueOfKey(valueOfKey(service, 'extends'), 'file'),
  );
  return [valueOfKey(document, 'include'), bases].flat().flatMap((entry) =>
    textsOf(valueOfKey(entry, 'path') ?? entry).map((file) => ({
      file,
      projectFolder: textsOf(valueOfKey(entry, 'project_directory'))[0],
      envFiles: textsOf(valueOfKey(entry, 'env_file')),
    })),
  );
}

function textsOf(value: unknown): readonly string[] {
  return [value].flat().filter((item) => typeof item === 'string');
}
