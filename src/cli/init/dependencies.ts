/** Reads the names of the packages on which a project directly depends. */
import { join } from 'node:path';
import { exists } from '../../base/files/read.ts';
import { manifestIn } from './entry.ts';
import { pythonManifests } from './python.ts';
import { textOrNothing } from './template.ts';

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
    const declared = requirementsOfProject(textOrNothing(join(folder, 'pyproject.toml')));
    return [...requirementsIn(join(folder, 'requirements.txt')), ...declared].flatMap(namesOfRequirement);
  }
  const schema = textOrNothing(join(folder, 'prisma/schema.prisma'));
  const provider = /^datasource[^}]*?provider\s*=\s*"(\w+)"/m.exec(schema)?.[1];
  return [...Object.keys(manifestIn(folder).dependencies ?? {}), ...(provider ? [`prisma (${provider})`] : [])];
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

/** Reads `dependencies` of the table `project` (PEP 621), and the table that Poetry 1 uses instead. */
function requirementsOfProject(text: string): readonly string[] {
  const tables = text.replace(/(^|\s)#.*/g, '$1').split(/^(?=\[)/m);
  const table = (name: string) => tables.find((each) => each.startsWith(`[${name}]`)) ?? '';
  const list = /^dependencies\s*=\s*\[((?:"[^"]*"|'[^']*'|[\s,])*)]/m.exec(table('project'))?.[1] ?? '';
  const listed = Array.from(list.matchAll(/(["'])(.*?)\1/g), ([, , requirement = '']) => requirement);
  return [...listed, ...table('tool.poetry.dependencies').split('\n')];
}

/** An extra counts as a name, because `celery[redis]` installs a driver. PEP 503 defines the normal form of names. */
function namesOfRequirement(line: string): readonly string[] {
  const [, name, extras = ''] = /^\s*(\w[\w.-]*)\s*(?:\[(.*?)])?/.exec(line) ?? [];
  const names = [name ?? '', ...extras.split(',')].map((each) => each.trim()).filter(Boolean);
  return names.map((each) => each.toLowerCase().replace(/[_.]/g, '-'));
}
