/** Decides what the client talks to: the entry file of a project in Node, Python or Go, a service of the compose file, or `--app`. */
import { dirname, join, relative, resolve } from 'node:path';
import { unlessFileError } from '../../base/files/file-error.ts';
import { ancestorsOf, nearestWith } from '../../base/files/folders.ts';
import { exists, kindOfPath, readFolder } from '../../base/files/read.ts';
import type { TranslatedService } from '../../scenario/compose/translate.ts';
import { InputError } from '../../scenario/errors.ts';
import { didYouMean } from '../../scenario/values/wording.ts';
import type { Terminal } from '../terminal.ts';
import { servers } from './clients.ts';
import { languageIn } from './dependencies.ts';
import { type EntryPoint, entryIn, isNodeFile, plainEntry } from './entry.ts';
import { goEntry, goEntryIn } from './go.ts';
import { pythonEntry, pythonEntryIn } from './python.ts';
import { isDatabase, membersOf, type Services, serverOf } from './services.ts';

export type Application = { readonly entry: EntryPoint } | { readonly service: TranslatedService };

/** The values of `--app`, `--client` and `--ci`. */
export interface Wishes {
  readonly app?: string | undefined;
  readonly client?: string | undefined;
  readonly ci?: string | undefined;
}

/** @throws InputError if `init` cannot tell, and cannot ask. */
export async function applicationIn(
  folder: string,
  all: Services,
  wishes: Wishes,
  { ask, log }: Pick<Terminal, 'ask' | 'log'>,
): Promise<Application> {
  const found = findApplication(folder, all, wishes);
  if (found !== undefined) return found;
  const services = all.filter((service) => !isDatabase(service)).map(({ service }) => service);
  const choices = `its entry file in JavaScript, TypeScript, Python or Go${services.length > 0 ? `, or its service: ${services.join(', ')}` : ''}`;
  if (wishes.app !== undefined) {
    const problem = `${wishes.app} is neither an entry file nor a service${didYouMean(wishes.app, services)}`;
    throw InputError.of('--app', problem, `name the application by ${choices}`);
  }
  while (ask !== undefined) {
    const answer = (await ask(`Which application should tutti test? Name ${choices}.\n> `)).trim();
    if (answer === '') break;
    const chosen = named(answer, all);
    if (chosen !== undefined) return chosen;
    log(`${answer} is neither an entry file nor a service.`);
  }
  const database = all.find((service) => serverOf(service) !== undefined)?.service;
  const alone = database === undefined ? '' : `. To test ${database} without an application: --app ${database}`;
  const elsewhere = wishes.ci === undefined ? '' : '. If you have a scenario already, run init in its folder';
  const remedy = `add --app with ${choices}${alone}${elsewhere}`;
  throw InputError.of('tutti init', 'cannot tell which application to test', remedy);
}

/** Asks no question. */
export function findApplication(folder: string, all: Services, wishes: Wishes): Application | undefined {
  return wishes.app === undefined ? evidentApplication(folder, all, wishes) : named(wishes.app, all);
}

function evidentApplication(folder: string, all: Services, { client }: Wishes): Application | undefined {
  if (client !== undefined && client in servers) {
    const [service] = membersOf(client, all);
    return service && { service };
  }
  const entry = entryIn(folder);
  if (entry !== undefined) return { entry };
  // A service with a published image may be a tool, such as a viewer for the database.
  const [built, ...others] = all.filter((service) => service.definition.build && !isDatabase(service));
  // Beside a package.json, an image from another folder is a proxy or a database with its own settings.
  const isOfPackage = !exists(join(folder, 'package.json')) || built?.definition.build?.context === resolve(folder);
  if (built !== undefined) return others.length === 0 && isOfPackage ? { service: built } : undefined;
  if (languageIn(folder) !== undefined) {
    const other = goEntryIn(folder) ?? pythonEntryIn(folder);
    return other && { entry: other };
  }
  const [kind, ...otherKinds] = new Set(all.flatMap((service) => serverOf(service) ?? []));
  const isServerAlone = all.every(isDatabase) && otherKinds.length === 0 && !hasPackage(folder, 2);
  const [service] = membersOf(kind, all);
  return service && isServerAlone && client === undefined ? { service } : undefined;
}

/** A monorepo keeps its packages in folders such as `backend` or `apps/api`. */
function hasPackage(folder: string, depth: number): boolean {
  if (kindOfPath(folder) !== 'folder') return false;
  if (exists(join(folder, 'package.json'))) return true;
  if (depth === 0) return false;
  // A volume of a database may belong to another user.
  const entries = unlessFileError(() => readFolder(folder)) ?? [];
  return entries.some(
    ({ name }) => !name.startsWith('.') && name !== 'node_modules' && hasPackage(join(folder, name), depth - 1),
  );
}

function named(word: string, all: Services): Application | undefined {
  const service = all.find(({ service, name }) => service === word || name === word);
  if (service !== undefined) return { service };
  const other = goEntry(word) ?? pythonEntry(word);
  if (other !== undefined) return { entry: other };
  if (!isNodeFile(word)) return undefined;
  const packageFolder = nearestWith('package.json', ancestorsOf(dirname(resolve(word))));
  const entry = packageFolder === undefined ? undefined : entryIn(relative('.', packageFolder) || '.');
  return { entry: entry !== undefined && relative(entry.file, word) === '' ? entry : plainEntry(word) };
}
