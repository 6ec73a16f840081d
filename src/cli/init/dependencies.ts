/** Reads the names of the packages on which a project directly depends. */
import { join } from 'node:path';
import { z } from 'zod';
import { lenient, manifestIn } from '../../base/files/manifest.ts';
import { exists } from '../../base/files/read.ts';
import { pythonManifests } from './python.ts';
import { textOrNothing } from './template.ts';
import { tomlIn } from './toml.ts';

type Language = 'python' | 'go';

/** A `package.json` says nothing about the language, because every project needs one to install tutti. */
export function languageIn(folder: string): Language | undefined {
  if (exists(join(folder, 'go.mod'))) return 'go';
  return pythonManifests.some((name) => exists(join(folder, name))) ? 'python' : undefined;
}

/** Without a language, the project is in Node. */
export function dependenciesIn(folder: string, language: Language | undefined): readonly string[] {
  if (language === 'go') return goModulesOf(textOrNothing(join(folder, 'go.mod')));
  if (language === 'python') {
    const declared = requirementsOfProject(join(folder, 'pyproject.toml'));
    return [...requirementsIn(join(folder, 'requirements.txt')), ...declared].flatMap(namesOfRequirement);
  }
  const schema = textOrNothing(join(folder, 'prisma/schema.prisma'));
  const provider = /^datasource[^}]*?provider\s*=\s*"(\w+)"/m.exec(schema)?.[1];
  return [...Object.keys(manifestIn(folder)?.dependencies ?? {}), ...(provider ? [`prisma (${provider})`] : [])];
}

function goModulesOf(text: string): readonly string[] {
  return Array.from(
    text.matchAll(/^(?:require)?[ \t]+(\S+) v\S+[ \t\r]*(?:\/\/(?! indirect).*)?$/gm),
    ([, name = '']) => name,
  );
}

/** Follows the lines `-r FILE`. */
function requirementsIn(file: string, parents: readonly string[] = []): readonly string[] {
  if (parents.includes(file)) return [];
  return textOrNothing(file)
    .split('\n')
    .flatMap((line) => {
      const included = /^-r\s*(\S+)/.exec(line)?.[1];
      return included === undefined ? line : requirementsIn(join(file, '..', included), [...parents, file]);
    });
}

const strings = lenient(z.array(z.string()));
const poetryDependencies = z.record(z.string(), lenient(z.object({ extras: strings })));
const pyproject = z.object({
  project: lenient(z.object({ dependencies: strings })),
  tool: lenient(z.object({ poetry: z.object({ dependencies: poetryDependencies }) })),
});

/** Reads `dependencies` of the table `project` (PEP 621), and the table that Poetry 1 uses instead. */
function requirementsOfProject(file: string): readonly string[] {
  const { project, tool } = pyproject.parse(tomlIn(file));
  const ofPoetry = Object.entries(tool?.poetry.dependencies ?? {});
  return [...(project?.dependencies ?? []), ...ofPoetry.flatMap(([name, keys]) => [name, ...(keys?.extras ?? [])])];
}

/** An extra counts as a name, because `celery[redis]` installs a driver. PEP 503 defines the normal form of names. */
function namesOfRequirement(line: string): readonly string[] {
  const [, name, extras = ''] = /^\s*(\w[\w.-]*)\s*(?:\[(.*?)])?/.exec(line) ?? [];
  const names = [name ?? '', ...extras.split(',')].map((each) => each.trim()).filter(Boolean);
  return names.map((each) => each.toLowerCase().replace(/[_.]/g, '-'));
}
